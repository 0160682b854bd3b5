package hosts

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// FindLogins fills in each host's Login from its Ansible connection variables. On an error it sets the host's Stopped
// field.
func (inv *Inventory) FindLogins(selected []Host) {
	r := inv.NewReader()
	for i := 0; inv.IsAnsible && i < len(selected); i++ {
		if r.hasSpared { // the flag must not carry over to the next host
			r = inv.NewReader()
		}
		l := loginReader{Reader: r, host: &selected[i]}
		r.env = l.readEnv
		l.checkVaults()
		l.readAll()
		if selected[i].Stopped = l.err; l.err != nil && len(l.host.secrets) > 0 {
			selected[i].Stopped = errors.New(l.host.Redact(l.err.Error()))
		}
	}
}

// loginReader reads one host's connection variables. It keeps the first error.
type loginReader struct {
	*Reader
	host  *Host
	err   error
	unset string // last environment variable that was looked up and found empty
}

func (l *loginReader) readEnv(name string) (string, bool) {
	text, isSet := os.LookupEnv(name)
	if text == "" {
		l.unset = name
	}
	return text, isSet
}

// isSwitch matches variables that are never redacted, because their values, such as root, are common in messages.
var isSwitch = model.Pattern(`^ansible_(connection|become|become_method|become_user)$`)

// text returns the first of the named variables that the host sets, else the default from ansible.cfg, else "".
func (l *loginReader) text(names ...string) (text string, pos model.Pos) {
	for _, name := range names {
		v, _ := l.host.find(name)
		if l.err = cmp.Or(l.err, l.host.findDamage()); v == nil || l.err != nil {
			continue
		}
		var document yaml.Node
		before := l.secretReads
		switch value := l.read(l.inv.byID[l.host.ID], name); {
		case value.Problem != "":
			l.err = errors.New(value.Problem)
			l.host.IsSpared = l.hasSpared
		case yaml.Unmarshal([]byte(value.YAML), &document) != nil || document.Content[0].Kind != yaml.ScalarNode:
			l.err = refuse(v.Pos, name+" is not a string", "")
		case !parse.IsNull(document.Content[0]):
			l.inv.noteVersions(v, value)
			if l.secretReads > before && !isSwitch().MatchString(name) {
				l.host.secrets = append(slices.Clip(l.host.secrets), document.Content[0].Value)
			}
			return document.Content[0].Value, v.Pos
		}
	}
	if s := l.inv.setting(names...); l.err == nil {
		return s.Text, s.Pos
	}
	return "", pos
}

// readAll reads all connection variables. As in Ansible, the older ansible_ssh_* names take precedence.
func (l *loginReader) readAll() {
	for _, field := range [][2]string{{"address", "host"}, {"user", "user"}, {"port", "port"}} {
		l.unset = ""
		text, pos := l.text("ansible_ssh_"+field[1], "ansible_"+field[1])
		switch {
		case pos.File == "":
		case text != "" || l.unset == "":
			l.err = cmp.Or(l.err, l.host.set(pos, field[0], text))
		case field[0] != "user" || l.unset != "USER" && l.unset != "LOGNAME": // without $USER, as under cron, Ansible also lets ssh choose the user
			l.fail(pos, fmt.Sprintf("the %s is empty, because the environment has no %s", field[0], l.unset), "set "+l.unset+", or add | default('VALUE', true)")
		}
	}
	l.host.KeyFile, _ = l.text("ansible_ssh_private_key_file", "ansible_private_key_file")
	l.checkConnection()
	l.readBecome()
	for _, name := range []string{"ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"} {
		text, pos := l.text(name)
		words, err := shellquote.Split(text)
		if l.host.Options = append(l.host.Options, words...); err != nil {
			l.fail(pos, "a quote in "+name+" is not closed", "close it")
		}
	}
}

func (l *loginReader) fail(pos model.Pos, message, suggestion string) {
	l.err = cmp.Or(l.err, refuse(pos, message, suggestion))
}

// checkConnection rejects an `ansible_connection` other than ssh, because ssh could reach a different machine with the same
// name.
func (l *loginReader) checkConnection() {
	switch kind, pos := l.text("ansible_connection"); strings.TrimPrefix(kind, "ansible.builtin.") {
	case "", "ssh", "smart", "paramiko", "paramiko_ssh":
	case "local":
		l.fail(pos, "ansible_connection is local, and settle reaches hosts with ssh", "use --local for this machine, and leave the host out with --limit")
	default:
		l.fail(pos, fmt.Sprintf("ansible_connection is %s, and settle reaches hosts with ssh", kind), "leave the host out with --limit")
	}
}

func (l *loginReader) readBecome() {
	switch text, pos := l.text("ansible_become"); {
	case pos.File == "":
		return
	case ansiblecfg.IsTrue(text):
		l.host.Sudo = "true"
	case slices.Contains([]string{"false", "no", "off", "0", "n", "f"}, strings.ToLower(text)):
		l.host.Sudo = "false"
		return
	default:
		l.fail(pos, "ansible_become is neither true nor false", "")
	}
	if user, pos := l.text("ansible_become_user"); user != "" && user != "root" {
		l.fail(pos, "settle becomes only root, and ansible_become_user is "+user, "log in as that user, or give the commands a user")
	}
	if method, pos := l.text("ansible_become_method"); method != "" && !strings.HasSuffix(method, "sudo") {
		l.fail(pos, "settle becomes root only with sudo, and ansible_become_method is "+method, "log in as root")
	}
}
