package resources

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/system"
	"github.com/settle-cm/settle/providers/systemd"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/login/sshd"
	"github.com/settle-cm/settle/resources/service"
)

// formerAddresses has the addresses of sshd before each run, by its id. A run that reads facts has several tables.
var formerAddresses sync.Map

// sshServer joins the service type to the configuration of sshd.
func sshServer(run string, env *kit.Env) service.SSHD {
	present := func() []netip.AddrPort { return sshd.ListAddresses(sshd.Dir) }
	former := func() []netip.AddrPort {
		read, _ := formerAddresses.LoadOrStore(run, sync.OnceValue(present))
		return read.(func() []netip.AddrPort)()
	}
	test := func(ctx context.Context) error { return sshd.Check(ctx, env) }
	findLost := func() error { return findLostPort(listNewPorts(former(), present())) }
	return service.SSHD{Former: former, Present: present, Test: test, Listeners: system.ListListeners, FindLost: findLost, KeepsSocket: isSSHDOfUbuntu}
}

// isSSHDOfUbuntu goes by the version in the program, because Ubuntu's patch for the socket also reaches its derivatives.
func isSSHDOfUbuntu() bool {
	program, _ := os.ReadFile("/usr/sbin/sshd") // any other is restarted, which is safe
	return bytes.Contains(program, []byte(" Ubuntu-"))
}

var ufwIsOn = model.Pattern(`(?im)^ENABLED=\W*yes`)

// ListFirewalls returns the types of the library whose firewall may be on. Ubuntu installs ufw, and leaves it off.
func ListFirewalls() (types []string) {
	settings, _ := os.ReadFile("/etc/ufw/ufw.conf") // without it, ufw is off
	if ufwIsOn().Match(settings) {
		types = append(types, "ufw")
	}
	if _, err := os.Stat("/usr/sbin/firewalld"); err == nil {
		types = append(types, "firewalld")
	}
	return types
}

// findLostPort returns an error for the first of some ports on which nothing listens, if sshd starts by its socket.
func findLostPort(ports []uint16) error {
	for _, port := range ports {
		if startsBySocket() && !system.ListPorts()[fmt.Sprintf("tcp/%04X", port)] {
			return fmt.Errorf("nothing listens on port %d: sshd takes its ports from ssh.socket, which follows Port only on Ubuntu, and only when service#ssh is refreshed, as by notify", port)
		}
	}
	return nil
}

func startsBySocket() bool {
	return systemd.IsBooted() && systemd.HasLink("sockets.target.wants/ssh.socket")
}

// listNewPorts returns the ports to which a change of its configuration moves sshd. The default counts
// only with a generator for the socket, because elsewhere a Port that goes has had no effect either.
func listNewPorts(former, present []netip.AddrPort) (ports []uint16) {
	if former == nil && present == nil {
		return nil // the search below reads every directory at the top, and each verdict asks
	}
	generators, _ := filepath.Glob("/*/systemd/system-generators/sshd*") // the pattern is valid
	if former == nil {
		former = []netip.AddrPort{service.DefaultSSHD}
	}
	if present == nil && generators != nil {
		present = []netip.AddrPort{service.DefaultSSHD}
	}
	for _, a := range service.SubtractPorts(present, former) {
		ports = append(ports, a.Port())
	}
	return ports
}

// watchSSHD returns a type whose resources tell which of their settings of sshd have no effect.
// It also has the addresses of sshd read before one of them acts.
func watchSSHD(t model.Type, server service.SSHD, adviser sshdAdviser) model.Type {
	decode := t.Decode
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		at := slices.IndexFunc(b.Objects, func(c model.Claim) bool {
			return c.Kind == model.ObjectPath && c.Role == model.RoleOwns && c.Part != model.PartAttributes && model.FindGrantor(c.Name) == "sshd"
		})
		if at < 0 || b.Off {
			return spec
		}
		server.Former()
		var text *string
		if property, isPart := map[string]string{"line": "line", "block": "content"}[t.Name]; isPart {
			text = new(b.Text(property))
		}
		file := b.Objects[at].Name
		if b.Text("ensure") != "absent" {
			b.Footprint.Review = func(ahead *model.Foresight) []string { return reviewSSHD(file, text, ahead) }
			adviser.watch(b, file, text)
		}
		return spec
	}
	return t
}

// reviewSSHD is model.Footprint.Review for a file of sshd, or for a text in it.
func reviewSSHD(file string, text *string, ahead *model.Foresight) []string {
	findings := sshd.FindOverrides(file, text, ahead)
	if ahead != nil || !startsBySocket() {
		return findings
	}
	if err := findLostPort(sshd.ListOwnPorts(file, text)); err != nil {
		findings = append(findings, err.Error())
	}
	return findings
}
