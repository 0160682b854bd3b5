package tested

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// The access test shows whether an admin can log in, so a rollback need not guess what caused a lockout. It restores one
// layer at a time and retests. Without a lockout, it leaves login configuration alone.

// The stages of a lockout rollback. Each includes the earlier ones. The numbers are stored in undo records.
const (
	LayerNetwork  undo.Layer = iota + 1 // the firewall and the network
	LayerLogin                          // sshd, PAM and sudo
	LayerAccounts                       // groups, homes, and the accounts of undo.Order.Admins
	LayerKeys                           // ssh keys of those admins; late, because one may be stolen
	LayerRest
)

var (
	ofSSHD  = model.Pattern(`^(openssh|sshd?\b)|^/(etc/(default|sysconfig|systemd/.*)|.*/systemd/system)/ssh|^/etc/ssh/`)
	ofLogin = model.Pattern(`^(/etc/)?(sudo|doas|(lib)?pam|security|nologin|shells|login\.|nsswitch|sssd|nslcd)`)
	ofHomes = model.Pattern(`^/(root|home|etc/(passwd|shadow|group|gshadow))|/\.ssh(/|$)`)
	// ofClient matches the ssh client's configuration, which does not affect incoming logins.
	ofClient = model.Pattern(`^/etc/ssh/ssh_(config|known_hosts)`)
)

// FindLayer returns the rollback stage of an object, based on its kind and name.
func FindLayer(s model.UndoTarget) undo.Layer {
	isSoftware := slices.Contains([]string{model.ObjectPath, model.ObjectUnit, model.ObjectPackage}, s.Kind)
	switch {
	case !s.IsGate || s.Kind == model.ObjectCommand || ofClient().MatchString(s.Name):
		return LayerRest
	case s.IsKey, s.Account != "" && strings.Contains(s.Name, "/authorized_"):
		return LayerKeys
	case s.Account != "" || s.Kind == model.ObjectGroup || s.Kind == model.ObjectUser:
		return LayerAccounts
	case !isSoftware: // an object of a script type, such as a firewall rule
		return LayerNetwork
	case ofSSHD().MatchString(s.Name) || ofLogin().MatchString(s.Name):
		return LayerLogin
	case ofHomes().MatchString(s.Name):
		return LayerAccounts
	}
	return LayerNetwork
}

// ListLayers returns the rollback stage of each change. An otherwise unclassified change that refreshes a network service
// belongs to LayerNetwork.
func ListLayers(changes []undo.Change) []undo.Layer {
	layers, isOfNetwork := make([]undo.Layer, len(changes)), map[string]bool{}
	for n, c := range changes {
		layers[n] = FindLayer(c.Subject)
		if c.IsRefresh && layers[n] == LayerNetwork {
			isOfNetwork[c.ID] = true
		}
	}
	for n, c := range changes {
		refreshesNetwork := slices.ContainsFunc(c.Subscribers, func(id string) bool { return isOfNetwork[id] })
		if refreshesNetwork && layers[n] == LayerRest {
			layers[n] = LayerNetwork
		}
	}
	return layers
}

// HasLayer reports whether layer has a change that can still be rolled back.
func HasLayer(changes []undo.Change, layer undo.Layer) bool {
	for n, own := range ListLayers(changes) {
		if own == layer && changes[n].CanRestore {
			return true
		}
	}
	return false
}

// IsOfSSHD reports whether c changes a file, unit or package of sshd.
func IsOfSSHD(c undo.Change) bool {
	return FindLayer(c.Subject) == LayerLogin && ofSSHD().MatchString(c.Subject.Name)
}
