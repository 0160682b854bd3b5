package hosts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// setting returns the default from ansible.cfg for the first of the named variables that has one.
func (inv *Inventory) setting(names ...string) (s ansiblecfg.Setting) {
	for _, name := range names {
		if inv.IsAnsible {
			s = cmp.Or(s, inv.options.Config.Login[name])
		}
	}
	return s
}

// readSetting returns ansible_user or ansible_port from ansible.cfg, unless the host sets the older ansible_ssh_* variable.
func (r *Reader) readSetting(h *Host, name string) manifests.InventoryValue {
	value := valueOf(r.inv.setting(name).Text)
	if name == "ansible_port" {
		value.YAML = r.inv.setting(name).Text
	}
	return cmp.Or(r.read(h, olderName(name)), value)
}

func olderName(name string) string { return strings.Replace(name, "ansible_", "ansible_ssh_", 1) }

func (inv *Inventory) note(pos model.Pos, message, suggestion string) {
	p := model.Problem{Pos: pos, Note: true, Message: message, Suggestion: suggestion}
	if !slices.ContainsFunc(inv.Notes, func(other model.Problem) bool { return other.Pos == pos && other.Message == message }) {
		inv.Notes = append(inv.Notes, p)
	}
}

// NoteConfig adds a note for each ansible.cfg setting that settle ignores but that would affect the hosts.
func (inv *Inventory) NoteConfig() {
	if !inv.IsAnsible {
		return
	}
	c := inv.options.Config
	for _, s := range c.Unread {
		inv.note(s.Pos, "settle does not read "+s.Key, "compare the hosts and their values with those of ansible-inventory --list")
	}
	if c.VaultIdentity.Text != "" && inv.options.Ansible == "" {
		inv.noteKey(c.VaultIdentity)
	}
}

func (inv *Inventory) noteKey(s ansiblecfg.Setting) {
	inv.note(s.Pos, "settle reads "+s.Key+" only with the key ansible", outside.ChooseAnsible)
}

// noteVersions adds a note if the value of a connection variable depends on the Ansible version.
func (inv *Inventory) noteVersions(v *Variable, value manifests.InventoryValue) {
	if value.HasOtherText {
		inv.note(v.Pos, "ansible-core 2.19 and later give "+v.Name+" another value", outside.ChooseAnsible)
	}
}

// Managed returns `ansible_managed` from ansible.cfg.
func (inv *Inventory) Managed() outside.Managed { return inv.options.Config.Managed }

// lacksPassword reports whether the host may use sudo but has no password variable.
func (h *Host) lacksPassword() bool {
	if !h.mayUseSudo() {
		return false
	}
	return !slices.ContainsFunc(passwordNames, func(name string) bool { return h.findPos(name).File != "" })
}

// readPasswordFile sets the host's sudo password from `become_password_file`. An unreadable file is not an error, because
// sudo may need no password.
func (inv *Inventory) readPasswordFile(h *Host) {
	s := inv.options.Config.BecomePasswordFile
	if s.Text == "" || inv.options.Vault == nil || !h.lacksPassword() {
		return
	}
	if inv.options.Ansible == "" {
		inv.noteKey(s)
		return
	}
	switch text, err := inv.options.Vault.ReadSudo(); {
	case err != nil:
		inv.note(s.Pos, "sudo gets no password: read "+s.Text+": "+err.Error(), "correct become_password_file, or give --ask-sudo")
	case strings.ContainsAny(text, "\r\n"): // the host would read the second line as a protocol message
		h.Stopped = refuse(s.Pos, "the password for sudo in "+s.Text+" has several lines", "write it on one line")
	case strings.HasPrefix(text, "\ufeff") || strings.Contains(text, "\x00"):
		h.Stopped = refuse(s.Pos, s.Text+" has a byte order mark, or is not UTF-8", "save it as UTF-8 without BOM")
	case text != "":
		h.Password = &text
	}
}
