package undo

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// With the key access, a test says whether an admin gets in, so an undo need not guess what may have closed the
// login. After a lock-out it goes back one layer at a time. Otherwise it leaves the files of the login alone.

// Layer says how far the undo of a lock-out reaches. Each includes those before it. Records store the numbers.
type Layer int

// The layers. Any other undo has none.
const (
	LayerNetwork  Layer = iota + 1 // the firewall and the network
	LayerLogin                     // sshd, PAM and sudo
	LayerAccounts                  // groups, homes, and the accounts of Order.Admins
	LayerKeys                      // their keys, of which one may be stolen
	LayerRest
)

var (
	ofSSHD  = model.Pattern(`^(openssh|sshd?\b)|^/(etc/(default|sysconfig|systemd/.*)|.*/systemd/system)/ssh|^/etc/ssh/`)
	ofLogin = model.Pattern(`^(/etc/)?(sudo|doas|(lib)?pam|security|nologin|shells|login\.|nsswitch|sssd|nslcd)`)
	ofHomes = model.Pattern(`^/(root|home|etc/(passwd|shadow|group|gshadow))|/\.ssh(/|$)`)
	// ofClient matches the files of the client, which let nobody in.
	ofClient = model.Pattern(`^/etc/ssh/ssh_(config|known_hosts)`)
)

// findLayer returns the layer that the kind and the name of an item tell.
func (it *item) findLayer() Layer {
	isSoftware := slices.Contains([]string{model.ObjectPath, model.ObjectUnit, model.ObjectPackage}, it.Kind)
	switch {
	case !it.IsGate || it.Kind == model.ObjectCommand || ofClient().MatchString(it.Name):
		return LayerRest
	case it.IsKey, it.Account != "" && strings.Contains(it.Name, "/authorized_"):
		return LayerKeys
	case it.Account != "" || it.Kind == model.ObjectGroup || it.Kind == model.ObjectUser:
		return LayerAccounts
	case !isSoftware: // an object of a program, such as a rule of the firewall, under any name
		return LayerNetwork
	case ofSSHD().MatchString(it.Name) || ofLogin().MatchString(it.Name):
		return LayerLogin
	case ofHomes().MatchString(it.Name):
		return LayerAccounts
	}
	return LayerNetwork
}

// HasLayer reports whether the run has changed something in a layer that could still go back.
func (r *Record) HasLayer(layer Layer) bool {
	for n, own := range r.listLayers() {
		if own == layer && r.items[n].canReturn() {
			return true
		}
	}
	return false
}

// listLayers returns the layer of each item. Under any name, what refreshes a service of the network belongs to that.
func (r *Record) listLayers() []Layer {
	layers, isOfNetwork := make([]Layer, len(r.items)), map[string]bool{}
	for n, it := range r.items {
		layers[n] = it.findLayer()
		if it.isRefresh() && layers[n] == LayerNetwork {
			isOfNetwork[it.ID] = true
		}
	}
	for _, s := range r.listSteps() {
		refreshesNetwork := slices.ContainsFunc(s.Subscribers, func(id string) bool { return isOfNetwork[id] })
		for _, n := range s.Items {
			if refreshesNetwork && layers[n] == LayerRest {
				layers[n] = LayerNetwork
			}
		}
	}
	return layers
}

// HasChangedSSHD reports whether the run has changed a file, a unit or a package of sshd.
func (r *Record) HasChangedSSHD() bool { return slices.ContainsFunc(r.items, (*item).isOfSSHD) }

func (it *item) isOfSSHD() bool { return it.findLayer() == LayerLogin && ofSSHD().MatchString(it.Name) }

// keepLaterLayers keeps what has to go back only if this layer lets nobody in.
func (c *choice) keepLaterLayers(cand *candidate) *model.Stayed {
	if c.order.Layer == 0 || c.layers[cand.number] <= c.order.Layer {
		return nil
	}
	return cand.stay("the undo of a lock-out ends as soon as an admin gets in")
}

// keepWorkingLogin keeps sshd, PAM and sudo while an admin gets in, so that no leaver returns with them.
func (c *choice) keepWorkingLogin(cand *candidate) *model.Stayed {
	isFaulty := func(s *step) bool { return slices.Contains(c.order.Faulty, s.ID) }
	switch it := cand.item; {
	case !c.order.KeepsLogin || it.findLayer() != LayerLogin:
		return nil
	case c.order.HasSSHDFailed && it.isOfSSHD(), slices.ContainsFunc(cand.owners, isFaulty):
		return nil
	}
	return cand.stay("while an admin gets in, an automatic undo leaves sshd, PAM and sudo alone")
}

// readmits reports whether the return of an item may give somebody access again.
func (it *item) readmits() bool {
	return !it.Former.IsAbsent && (it.Account != "" || model.FindGrantor(it.Name) == "sudo")
}
