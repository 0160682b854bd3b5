package hosts

import (
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// foreign matches Ansible's connection types for Windows and network devices, which settle does not support.
var foreign = model.Pattern(`(^|\.)(winrm|psrp|network_cli|netconf|httpapi)$`)

// LeaveOut removes the hosts whose `ansible_connection` is local or, from edition 3, for Windows or a network device, and
// adds a note. If no host would remain, it removes none, and FindLogins rejects them.
func (inv *Inventory) LeaveOut(selected []Host) []Host {
	if !inv.IsAnsible || !model.ReadsInventoryValues.In(inv.options.Edition) {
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
		if kind != "local" && (!model.LeavesOutForeignHosts.In(inv.options.Edition) || !foreign().MatchString(kind)) {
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
	keepsSudoOff := model.KeepsSudoOff.In(inv.options.Edition)
	for i := range selected {
		h := &selected[i]
		if h.Sudo == "false" && isAsked && !isSudo && !keepsSudoOff {
			inv.note(h.Pos, "--ask-sudo runs settle as root on "+h.Name+", although the inventory turns sudo off there", "write edition: 3")
		}
		if isSudo || isAsked && (h.Sudo != "false" || !keepsSudoOff) {
			h.Sudo = "true"
		}
		inv.findPassword(loginReader{Reader: r, host: h}, isAsked)
		if !isAsked {
			inv.readPasswordFile(h)
		}
	}
}

// findPassword reads the sudo password from the inventory. Editions 1 and 2 only add a note that it is ignored.
func (inv *Inventory) findPassword(l loginReader, isAsked bool) {
	h := l.host
	at := slices.IndexFunc(passwordNames, func(name string) bool { return h.findPos(name).File != "" })
	switch {
	case h.Stopped != nil || !inv.IsAnsible || h.Sudo != "true" && h.Next == "":
	case model.ReadsBecomePassword.In(inv.options.Edition):
		inv.readPassword(l, isAsked)
	case at >= 0 && !isAsked && h.User != "root":
		inv.note(h.findPos(passwordNames[at]), "settle reads "+passwordNames[at]+" only since edition 3", "write edition: 3, or give --ask-sudo")
	}
}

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
