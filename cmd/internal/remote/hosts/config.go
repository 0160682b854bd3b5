package hosts

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// setting returns the default from ansible.cfg for the first of the named variables that has one.
func (inv *Inventory) setting(names ...string) (s ansiblecfg.Setting) {
	for _, name := range names {
		if inv.IsAnsible && model.ReadsAnsibleConfig.In(inv.options.Edition) {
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
	p := model.Problem{Pos: pos, Note: true, Advice: model.Advice{Message: message, Suggestion: suggestion}}
	if !slices.ContainsFunc(inv.Notes, func(other model.Problem) bool { return other.Pos == pos && other.Message == message }) {
		inv.Notes = append(inv.Notes, p)
	}
}

// redirects matches ssh options that can select a different machine or account.
var redirects = model.Pattern(`(?i)(^|\s)-[FJilp]|Proxy|User[ =]|Port[ =]|HostName|IdentityFile`)

// NoteConfig adds a note for each ansible.cfg setting that settle ignores but that would affect the selected hosts.
func (inv *Inventory) NoteConfig(selected []Host) {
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
	if model.ReadsAnsibleConfig.In(inv.options.Edition) {
		return
	}
	var missed []ansiblecfg.Setting
	for name, s := range c.Login {
		if slices.ContainsFunc(selected, func(h Host) bool { return h.misses(name, s.Text) }) {
			missed = append(missed, s)
		}
	}
	if c.Merge.Text != "" && slices.ContainsFunc(selected, Host.hasMap) {
		missed = append(missed, c.Merge)
	}
	slices.SortFunc(missed, func(a, b ansiblecfg.Setting) int { return a.Pos.Line - b.Pos.Line })
	for _, s := range missed {
		inv.note(s.Pos, "settle reads "+s.Key+" only since edition 3", "write edition: 3, or set it in the inventory")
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
	if h.Stopped != nil || h.Sudo != "true" && h.Next == "" {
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

// misses reports whether ignoring an ansible.cfg setting changes how settle connects to the host.
func (h *Host) misses(name, text string) bool {
	if slices.ContainsFunc(h.Layers, func(l *Layer) bool { return l.Has(name) || l.Has(olderName(name)) }) {
		return false
	}
	switch name {
	case "ansible_become":
		return isTrue(text) && h.Sudo == "" && h.User != "root"
	case "ansible_become_user", "ansible_become_method":
		return h.Sudo == "true" && text != "root" && !strings.HasSuffix(text, "sudo")
	case "ansible_connection":
		return !strings.Contains(text, "ssh") && text != "smart" && text != "paramiko"
	case "ansible_port":
		return text != "22"
	}
	return !strings.HasSuffix(name, "_args") || redirects().MatchString(text)
}

func (h Host) hasMap() bool {
	return slices.ContainsFunc(h.Layers, func(l *Layer) bool {
		return slices.ContainsFunc(l.Variables(), func(v Variable) bool { return v.node.Kind == yaml.MappingNode })
	})
}
