package resources

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/system"
	"github.com/settle-cm/settle/providers/systemd"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/service"
)

// formerAddresses has the addresses of sshd before each run, by its id. A run that reads facts has several tables.
var formerAddresses sync.Map

// sshServer joins the service type to the configuration of sshd.
func sshServer(run string, env *kit.Env) service.SSHD {
	present := func() []netip.AddrPort { return passwd.ListSSHDAddresses("/etc/ssh") }
	former := func() []netip.AddrPort {
		read, _ := formerAddresses.LoadOrStore(run, sync.OnceValue(present))
		return read.(func() []netip.AddrPort)()
	}
	test := func(ctx context.Context) error { return passwd.CheckSSHD(ctx, env) }
	return service.SSHD{Former: former, Present: present, Test: test, Listeners: system.ListListeners}
}

// ListFirewalls returns the types of the library whose firewall is installed.
func ListFirewalls() (types []string) {
	for _, name := range []string{"ufw", "firewalld"} {
		_, err := os.Stat("/usr/sbin/" + name)
		if err == nil {
			types = append(types, name)
		}
	}
	return types
}

// sshdPart is a resource that declares a file of sshd, or a text in one.
type sshdPart struct {
	file string
	text *string
}

// findLostPort returns an error for the first Port of the part on which nothing listens because sshd starts by its socket.
// It passes over those of some addresses.
func (p sshdPart) findLostPort(known []netip.AddrPort) error {
	if !strings.HasPrefix(p.file, "/etc/ssh/") || !systemd.IsBooted() || !systemd.HasLink("sockets.target.wants/ssh.socket") {
		return nil
	}
	for _, port := range passwd.ListOwnPorts(p.file, p.text) {
		isKnown := slices.ContainsFunc(known, func(a netip.AddrPort) bool { return a.Port() == port })
		if !isKnown && !system.ListPorts()[fmt.Sprintf("tcp/%04X", port)] {
			return fmt.Errorf("nothing listens on port %d: sshd takes its ports from ssh.socket, which follows Port only on Ubuntu, and only when the file notifies service#ssh", port)
		}
	}
	return nil
}

// review is model.Footprint.Review.
func (p sshdPart) review(ahead *model.Foresight) []string {
	findings := passwd.FindOverrides(p.file, p.text, ahead)
	if ahead != nil {
		return findings
	}
	if err := p.findLostPort(nil); err != nil {
		findings = append(findings, err.Error())
	}
	return findings
}

// watchSSHD returns a type whose resources tell which of their settings of sshd have no effect. A new port
// without one is a sign: on Ubuntu, the next daemon-reload would close the former port and open none.
// It also has the addresses of sshd read before one of the resources acts.
func watchSSHD(t model.Type, sshd service.SSHD) model.Type {
	decode, parts := t.Decode, map[string]sshdPart{} // by id
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		at := slices.IndexFunc(b.Objects, func(c model.Claim) bool {
			return c.Kind == model.ObjectPath && c.Role == model.RoleOwns && c.Part != model.PartAttributes && model.FindGrantor(c.Name) == "sshd"
		})
		if at < 0 || b.Off {
			return spec
		}
		sshd.Former()
		p := sshdPart{file: b.Objects[at].Name}
		if property, isPart := map[string]string{"line": "line", "block": "content"}[t.Name]; isPart {
			p.text = new(b.Text(property))
		}
		if b.Text("ensure") != "absent" {
			b.Footprint.Review, parts[b.Ref.String()] = p.review, p
		}
		return spec
	}
	if t.ReadSigns != nil { // services and users own no file of sshd
		return t
	}
	t.ReadSigns = func(context.Context) (signs []model.Sign) {
		for _, id := range slices.Sorted(maps.Keys(parts)) {
			former := sshd.Former()
			if former == nil {
				former = []netip.AddrPort{service.DefaultSSHD}
			}
			signs = append(signs, model.Sign{ID: id, Err: parts[id].findLostPort(former), IsFinal: true})
		}
		return signs
	}
	return t
}
