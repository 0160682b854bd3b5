// Package hosts parses inventories for runs over ssh: host lists, settle's own YAML format, and Ansible inventories,
// including scripts. It selects hosts and evaluates their variables, but connects to none. The other packages under remote
// and the importer use it. Start at Read and Inventory.
//
// A login is a host's ssh connection settings. A layer is one source of variables, such as a group_vars file. A vault is a
// file or value encrypted with ansible-vault.
package hosts

import (
	"cmp"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Host is an inventory host, including what it inherits from its groups.
type Host struct {
	Name string // as written in the inventory; shown in reports
	ID   string // Name without user and port, unless they are needed to make it unique
	Pos  model.Pos
	Login
	Groups   []string // starting with "all"
	Layers   []*Layer // variable sources; later layers win
	MergedBy string   // path of the ansible.cfg that sets hash_behaviour=merge, or ""
	Stopped  error    // if set, why settle must not connect to the host
	IsSpared bool     // Stopped is set only because this command skipped a vault password

	WithheldEntries []string // as in manifests.Inputs; package payload sets it in a copy of the host

	bare    string   // Name without user and port
	secrets []string // connection settings that came from a vault
}

// Login contains a host's ssh connection settings. Empty fields fall back to the ssh configuration.
type Login struct {
	Address  string
	User     string
	Port     string
	KeyFile  string
	Sudo     string   // "true", "false" or ""
	Password *string  `json:"-"` // sudo password, or nil
	Options  []string // extra ssh arguments
	Timeout  int      // connect timeout in seconds; 0 for the default
	Next     string   // login to use after the run (--next-login)
}

// over returns l's address, user, port, Sudo and Next, using below for those that are empty.
func (l Login) over(below Login) Login {
	return Login{Address: cmp.Or(l.Address, below.Address), User: cmp.Or(l.User, below.User), Port: cmp.Or(l.Port, below.Port), Sudo: cmp.Or(l.Sudo, below.Sudo), Next: cmp.Or(l.Next, below.Next)}
}

// NameError reports a host name, address, user or port that is unsafe to pass to ssh.
type NameError struct{ model.Problem }

func (e *NameError) Error() string { return e.String() }

func refuseName(pos model.Pos, message, suggestion string) error {
	return &NameError{model.Problem{Pos: pos, Message: message, Suggestion: suggestion}}
}

func refuse(pos model.Pos, message, suggestion string) error {
	return model.Problems{{Pos: pos, Message: message, Suggestion: suggestion}}
}

// parseName splits [USER@]HOST[:PORT]. An IPv6 address with a port needs brackets.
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

// set validates and sets a field. The host and user must not contain shell metacharacters, because ssh substitutes them
// into ProxyCommand.
func (l *Login) set(pos model.Pos, field, text string) error {
	switch field {
	case "port":
		if n, err := strconv.ParseUint(text, 10, 16); err != nil || n == 0 {
			return refuseName(pos, fmt.Sprintf("%q is not a port", text), "write a number from 1 to 65535")
		}
		l.Port = text
		return nil
	case "sudo":
		isOn, ok := value.ParseSwitch(text)
		if !ok {
			return refuse(pos, fmt.Sprintf("sudo: want true or false, got %q", text), "")
		}
		l.Sudo = strconv.FormatBool(isOn)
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
