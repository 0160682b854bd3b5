package hosts

import (
	"os"
	"strings"

	"github.com/settle-cm/settle/model"
)

// foreign matches Ansible's connection types for Windows and network devices, which settle does not support.
var foreign = model.Pattern(`(^|\.)(winrm|psrp|network_cli|netconf|httpapi)$`)

// LeaveOut removes the hosts whose `ansible_connection` is local, or is for Windows or a network device, and adds a note.
// If no host would remain, it removes none, and FindLogins rejects them.
func (inv *Inventory) LeaveOut(selected []Host) []Host {
	if !inv.IsAnsible {
		return selected
	}
	r := inv.NewReader()
	r.env = os.LookupEnv
	var others []Host
	var kinds []string
	names, at := map[string][]string{}, map[string]model.Pos{}
	for i := range selected {
		l := loginReader{Reader: r, host: &selected[i]}
		kind, pos := l.text("ansible_connection")
		kind = strings.TrimPrefix(kind, "ansible.builtin.")
		if kind != "local" && !foreign().MatchString(kind) {
			others = append(others, selected[i])
			continue
		}
		if names[kind] == nil {
			kinds, at[kind] = append(kinds, kind), pos
		}
		names[kind] = append(names[kind], selected[i].Name)
	}
	if len(others) == 0 {
		return selected
	}
	for _, kind := range kinds {
		suggestion := "settle reaches hosts with ssh"
		if kind == "local" {
			suggestion = "use --local for this machine"
		}
		inv.note(at[kind], "left out, because the connection is "+kind+": "+strings.Join(names[kind], ", "), suggestion)
	}
	return others
}

// passwordNames lists the variables for the sudo password, highest precedence first.
var passwordNames = []string{"ansible_sudo_pass", "ansible_become_pass", "ansible_become_password"}

// FindSudo sets each host's Sudo and Password. isSudo is --sudo, and isAsked is --ask-sudo.
func (inv *Inventory) FindSudo(selected []Host, isSudo, isAsked bool) {
	r := inv.NewReader()
	r.env = os.LookupEnv
	for i := range selected {
		h := &selected[i]
		if isSudo || isAsked && h.Sudo != "false" {
			h.Sudo = "true"
		}
		if inv.IsAnsible && h.mayUseSudo() {
			inv.readPassword(loginReader{Reader: r, host: h}, isAsked)
		}
		if !isAsked {
			inv.readPasswordFile(h)
		}
	}
}

// mayUseSudo reports whether a run on the host may call sudo, with its present login or with the next.
func (h *Host) mayUseSudo() bool { return h.Stopped == nil && (h.Sudo == "true" || h.Next != "") }

func (h *Host) findPos(name string) (pos model.Pos) {
	if v, _ := h.find(name); v != nil {
		pos = v.Pos
	}
	return pos
}

// readPassword sets the host's sudo password. An unreadable variable is not an error, because sudo may need no password.
func (inv *Inventory) readPassword(l loginReader, isAsked bool) {
	text, pos := l.text(passwordNames...)
	switch text = strings.TrimSuffix(text, "\n"); {
	case l.err != nil && !isAsked:
		inv.note(l.host.Pos, "sudo gets no password on "+l.host.Name+": "+l.err.Error(), "")
	case strings.ContainsAny(text, "\r\n"): // the host would read the second line as a protocol message
		l.host.Stopped = refuse(pos, "the password for sudo has several lines", "write it on one line")
	case text != "":
		l.host.Password = &text
	}
}
