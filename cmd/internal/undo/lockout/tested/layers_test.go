package tested_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

func makeGate(kind, name string) model.UndoTarget {
	return model.UndoTarget{Kind: kind, Name: name, IsGate: true}
}

func TestTheLayerOfAnObject(t *testing.T) {
	path := func(name string) model.UndoTarget { return makeGate(model.ObjectPath, name) }
	ofAna := func(name string, isKey bool) model.UndoTarget {
		return model.UndoTarget{Object: model.PathObject(name), IsGate: true, Account: "ana", IsKey: isKey}
	}
	for _, c := range []struct {
		name     string
		subject  model.UndoTarget
		want     undo.Layer
		isOfSSHD bool
	}{
		{"a file of the firewall", path("/etc/nftables.conf"), tested.LayerNetwork, false},
		{"a rule of the firewall with the name of sshd", makeGate("ufw_rule", "ssh"), tested.LayerNetwork, false},
		{"a file of sshd", path("/etc/ssh/sshd_config.d/10.conf"), tested.LayerLogin, true},
		{"a drop-in of its socket", path("/etc/systemd/system/ssh.socket.d/port.conf"), tested.LayerLogin, true},
		{"its unit", makeGate(model.ObjectUnit, "ssh.service"), tested.LayerLogin, true},
		{"its package", makeGate(model.ObjectPackage, "openssh-server"), tested.LayerLogin, true},
		{"a rule of sudo", path("/etc/sudoers.d/ana"), tested.LayerLogin, false},
		{"a file of PAM", path("/etc/pam.d/sshd"), tested.LayerLogin, false},
		{"a group", makeGate(model.ObjectGroup, "sudo"), tested.LayerAccounts, false},
		{"a user", makeGate(model.ObjectUser, "sshd"), tested.LayerAccounts, false},
		{"a home", path("/home/ana"), tested.LayerAccounts, false},
		{"another file of an account", ofAna("/srv/ana", false), tested.LayerAccounts, false},
		{"the keys of a user resource", ofAna("/srv/keys", true), tested.LayerKeys, false},
		{"a file with keys", ofAna("/etc/ssh/authorized_keys/ana", false), tested.LayerKeys, false},
		{"the settings of the client", path("/etc/ssh/ssh_config.d/proxy.conf"), tested.LayerRest, false},
		{"the hosts that the client knows", path("/etc/ssh/ssh_known_hosts"), tested.LayerRest, false},
		{"a command", makeGate(model.ObjectCommand, "exec#ssh"), tested.LayerRest, false},
		{
			"a file that closes no login",
			model.UndoTarget{Object: model.PathObject("/etc/motd")},
			tested.LayerRest,
			false,
		},
	} {
		if got, isOfSSHD := tested.FindLayer(c.subject), tested.IsOfSSHD(undo.Change{Subject: c.subject}); got != c.want || isOfSSHD != c.isOfSSHD {
			t.Errorf("%s: got layer %d, of sshd %t; want %d, %t", c.name, got, isOfSSHD, c.want, c.isOfSSHD)
		}
	}
}

func TestWhatRefreshesTheNetworkBelongsToIt(t *testing.T) {
	plain := model.UndoTarget{Object: model.PathObject("/srv/rules")}
	sudoers := makeGate(model.ObjectPath, "/etc/sudoers")
	for _, c := range []struct {
		name      string
		file      model.UndoTarget
		unit      string
		isRefresh bool
		want      undo.Layer
	}{
		{"a file under any name refreshes the firewall", plain, "nftables.service", true, tested.LayerNetwork},
		{"the service has changed without a refresh", plain, "nftables.service", false, tested.LayerRest},
		{"the file refreshes sshd", plain, "ssh.service", true, tested.LayerRest},
		{"the file has a layer of its own", sudoers, "nftables.service", true, tested.LayerLogin},
	} {
		changes := []undo.Change{
			{Subject: c.file, Subscribers: []string{"service#it"}, CanRestore: true},
			{Subject: makeGate(model.ObjectUnit, c.unit), ID: "service#it", IsRefresh: c.isRefresh},
		}
		if got := tested.ListLayers(changes)[0]; got != c.want {
			t.Errorf("%s: got layer %d, want %d", c.name, got, c.want)
		}
		for _, layer := range []undo.Layer{tested.LayerNetwork, tested.LayerLogin, tested.LayerRest} {
			if got := tested.HasLayer(changes, layer); got != (layer == c.want) {
				t.Errorf("%s: only the file can return, but HasLayer(%d) is %t", c.name, layer, got)
			}
		}
	}
}
