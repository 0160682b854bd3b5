package resources

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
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

// isLostToSocket reports whether sshd starts by its socket, and nothing listens on a port.
func isLostToSocket(port string) bool {
	number, err := strconv.Atoi(port)
	return err == nil && systemd.IsBooted() && systemd.HasLink("sockets.target.wants/ssh.socket") && !system.ListPorts()[fmt.Sprintf("tcp/%04X", number)]
}

// watchSSHD returns a type whose resources tell which of their settings of sshd another file overrides.
// It also has the addresses of sshd read before one of them acts.
func watchSSHD(t model.Type, sshd service.SSHD) model.Type {
	decode := t.Decode
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		at := slices.IndexFunc(b.Objects, func(c model.Claim) bool {
			return c.Kind == model.ObjectPath && c.Role == model.RoleOwns && c.Part != model.PartAttributes && model.FindGrantor(c.Name) == "sshd"
		})
		if at < 0 || b.Off {
			return spec
		}
		sshd.Former()
		var text *string
		if property, isPart := map[string]string{"line": "line", "block": "content"}[t.Name]; isPart {
			text = new(b.Text(property))
		}
		file := b.Objects[at].Name
		isLost := func(port string) bool { return strings.HasPrefix(file, "/etc/ssh/") && isLostToSocket(port) }
		if b.Text("ensure") != "absent" {
			b.Footprint.Review = func(ahead *model.Foresight) []string { return passwd.FindOverrides(file, text, ahead, isLost) }
		}
		return spec
	}
	return t
}
