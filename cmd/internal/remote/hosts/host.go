// Package hosts reads the hosts of a run over ssh: a list of names, a file with one on each
// line, settle's own YAML file, or an inventory of Ansible, which may be a program.
// It selects among them, and connects to none.
package hosts

import (
	"cmp"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Host is one machine, with what its groups give it.
type Host struct {
	Name string // as it was written; reports show it
	ID   string // its name in the inventory: without user and port, unless only these tell it from another host
	Pos  model.Pos
	Login
	Groups   []string // the first is all
	Layers   []*Layer // later ones win
	MergedBy string   // the ansible.cfg by which its maps are merged; "" if a map replaces another
	Stopped  error    // why it is not to be reached
	IsSpared bool     // it is stopped only because the command goes without the password of a vault

	bare    string   // Name without user and port
	secrets []string // the parts of its login that come from a vault
}

// Login is what ssh is told about a host. What is empty is left to ssh's configuration.
type Login struct {
	Address  string
	User     string
	Port     string
	KeyFile  string
	Sudo     string   // true, false or ""
	Password *string  `json:"-"` // for sudo; nil for none
	Options  []string // for ssh
	Timeout  int      // for the connection, in seconds; 0 for the default
	Next     string   // the login after the run, as CheckNext accepts it
}

// over returns l, with the fields that it lacks taken from another login.
func (l Login) over(below Login) Login {
	return Login{Address: cmp.Or(l.Address, below.Address), User: cmp.Or(l.User, below.User), Port: cmp.Or(l.Port, below.Port), Sudo: cmp.Or(l.Sudo, below.Sudo), Next: cmp.Or(l.Next, below.Next)}
}

// NameError is a host's name, address, user or port that must not reach ssh.
type NameError struct{ model.Problem }

func (e *NameError) Error() string { return e.String() }

func refuseName(pos model.Pos, message, suggestion string) error {
	return &NameError{model.Problem{Pos: pos, Advice: model.Advice{Message: message, Suggestion: suggestion}}}
}

func refuse(pos model.Pos, message, suggestion string) error {
	return model.Problems{{Pos: pos, Advice: model.Advice{Message: message, Suggestion: suggestion}}}
}

// parseName splits [USER@]HOST[:PORT]. An IPv6 address with a port stands in brackets.
func parseName(pos model.Pos, name string) (Login, error) {
	var l Login
	rest := strings.TrimPrefix(name, "ssh://")
	if at := strings.LastIndex(rest, "@"); at >= 0 {
		if err := l.set(pos, "user", rest[:at]); err != nil {
			return l, err
		}
		rest = rest[at+1:]
	}
	if at := strings.LastIndex(rest, ":"); at > 0 && (strings.Count(rest, ":") == 1 || rest[at-1] == ']') && rest[0] != '-' {
		if err := l.set(pos, "port", rest[at+1:]); err != nil {
			return l, err
		}
		rest = rest[:at]
	}
	if strings.HasPrefix(rest, "[") && strings.HasSuffix(rest, "]") {
		rest = rest[1 : len(rest)-1]
	}
	return l, l.set(pos, "address", rest)
}

// set checks and sets a field. ssh puts the host and the user into the shell text of a
// ProxyCommand, so they hold nothing that a shell reads.
func (l *Login) set(pos model.Pos, field, text string) error {
	switch field {
	case "port":
		if n, err := strconv.ParseUint(text, 10, 16); err != nil || n == 0 {
			return refuseName(pos, fmt.Sprintf("%q is not a port", text), "write a number from 1 to 65535")
		}
		l.Port = text
		return nil
	case "sudo":
		if l.Sudo = text; text != "true" && text != "false" {
			return refuse(pos, fmt.Sprintf("sudo: want true or false, got %q", text), "")
		}
		return nil
	case "next_login":
		l.Next = text
		return CheckNext(pos, text)
	case "user":
		l.User = text
		return checkWord(pos, "user", text, "._-@+")
	}
	l.Address = text
	if ip, err := netip.ParseAddr(text); err == nil && ip.Is6() {
		return checkWord(pos, "host", text, "._-:%")
	}
	return checkWord(pos, "host", text, "._-+")
}

func checkWord(pos model.Pos, what, text, signs string) error {
	isOther := func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune(signs, r)
	}
	switch {
	case text == "":
		return refuseName(pos, "the name of a "+what+" is empty", "write HOST, USER@HOST or HOST:PORT")
	case text[0] == '-':
		return refuseName(pos, fmt.Sprintf("the %s %q begins with -, and ssh would read it as an option", what, text), "put options into ~/.ssh/config or SETTLE_SSH")
	case strings.ContainsFunc(text, isOther):
		return refuseName(pos, fmt.Sprintf("%q is not the name of a %s", text, what), "use letters, digits and "+strings.Join(strings.Split(signs, ""), " "))
	}
	return nil
}
