package hosts

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// CheckNext validates a --next-login value, which has the form [USER@][HOST][:PORT].
func CheckNext(pos model.Pos, text string) error {
	_, err := parseNext(pos, text)
	return err
}

func parseNext(pos model.Pos, text string) (Login, error) {
	at := strings.LastIndex(text, "@") + 1
	switch rest := text[at:]; {
	case text == "":
		return Login{}, refuseName(pos, "the next login is empty", "write USER@, HOST, :PORT, or several of these")
	case rest != "" && strings.LastIndex(rest, ":") != 0:
		return parseName(pos, text)
	}
	l, err := parseName(pos, text[:at]+"host"+text[at:])
	l.Address = ""
	return l, err
}

// Moved returns the login to use after the run: l with the user, address and port overridden by l.Next.
func (l Login) Moved() Login {
	next, _ := parseNext(model.Pos{}, l.Next) // already validated, or empty
	next = next.over(l)
	l.User, l.Address, l.Port, l.Next = next.User, next.Address, next.Port, ""
	return l
}
