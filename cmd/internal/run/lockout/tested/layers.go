package tested

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// With the key access, a test says whether an admin gets in, so an undo need not guess what may have closed the
// login. After a lock-out it goes back one layer at a time. Otherwise it leaves the files of the login alone.

// The layers. Each includes those before it. Records store the numbers.
const (
	LayerNetwork  undo.Layer = iota + 1 // the firewall and the network
	LayerLogin                          // sshd, PAM and sudo
	LayerAccounts                       // groups, homes, and the accounts of undo.Order.Admins
	LayerKeys                           // their keys, of which one may be stolen
	LayerRest
)

var (
	ofSSHD  = model.Pattern(`^(openssh|sshd?\b)|^/(etc/(default|sysconfig|systemd/.*)|.*/systemd/system)/ssh|^/etc/ssh/`)
	ofLogin = model.Pattern(`^(/etc/)?(sudo|doas|(lib)?pam|security|nologin|shells|login\.|nsswitch|sssd|nslcd)`)
	ofHomes = model.Pattern(`^/(root|home|etc/(passwd|shadow|group|gshadow))|/\.ssh(/|$)`)
	// ofClient matches the files of the client, which let nobody in.
	ofClient = model.Pattern(`^/etc/ssh/ssh_(config|known_hosts)`)
)

// FindLayer returns the layer that the kind and the name of an object tell.
func FindLayer(s model.Subject) undo.Layer {
	isSoftware := slices.Contains([]string{model.ObjectPath, model.ObjectUnit, model.ObjectPackage}, s.Kind)
	switch {
	case !s.IsGate || s.Kind == model.ObjectCommand || ofClient().MatchString(s.Name):
		return LayerRest
	case s.IsKey, s.Account != "" && strings.Contains(s.Name, "/authorized_"):
		return LayerKeys
	case s.Account != "" || s.Kind == model.ObjectGroup || s.Kind == model.ObjectUser:
		return LayerAccounts
	case !isSoftware: // an object of a program, such as a rule of the firewall, under any name
		return LayerNetwork
	case ofSSHD().MatchString(s.Name) || ofLogin().MatchString(s.Name):
		return LayerLogin
	case ofHomes().MatchString(s.Name):
		return LayerAccounts
	}
	return LayerNetwork
}

// ListLayers returns the layer of each change. Under any name, what refreshes a service of the network belongs to that.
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

// HasLayer reports whether a layer has a change that could still go back.
func HasLayer(changes []undo.Change, layer undo.Layer) bool {
	for n, own := range ListLayers(changes) {
		if own == layer && changes[n].CanReturn {
			return true
		}
	}
	return false
}

// IsOfSSHD reports whether a change is that of a file, a unit or a package of sshd.
func IsOfSSHD(c undo.Change) bool {
	return FindLayer(c.Subject) == LayerLogin && ofSSHD().MatchString(c.Subject.Name)
}
