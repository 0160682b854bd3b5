package operator

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/payload"
	"github.com/settle-cm/settle/manifests"
)

// AsVariable stands for --as.
const AsVariable = "SETTLE_AS"

// Self returns the name that this machine has in the inventory, and "" if the command does not say.
func (t *Targets) Self() string {
	switch {
	case t.As != nil:
		return *t.As
	case t.runsNothing || os.Getenv(machineVariable) != "": // the command is about all hosts, or a fleet names the machine
		return ""
	}
	return os.Getenv(AsVariable)
}

// describeSelf returns the flag or the variable as it was given.
func (t *Targets) describeSelf() string {
	if t.As != nil {
		return "--as " + *t.As
	}
	return AsVariable + "=" + t.Self()
}

func (t *Targets) checkSelf() error {
	switch {
	case t.Self() == "":
		return errors.New("--as is empty: name this machine as the file of hosts does")
	case t.SSH != nil, t.Limit != nil, t.ListHosts, t.isSudo():
		return errors.New(t.describeSelf() + " runs on this machine, so it excludes --ssh, --limit, --list-hosts, --sudo and --ask-sudo")
	}
	return nil
}

// selectSelf selects the host that this machine is. The name is no pattern, and no group.
func (t *Targets) selectSelf(inv *inventory) *exit.Refusal {
	name := t.Self()
	at := slices.IndexFunc(inv.Hosts, func(h hosts.Host) bool { return h.ID == name || h.Name == name })
	if at < 0 && t.runsNothing {
		return exit.Refuse(exit.Usage, "%s: %s has no such host; settle plan --list-hosts shows the names", t.describeSelf(), strings.Join(t.Hosts, ", "))
	}
	if at < 0 { // a similar name is no suggestion: it probably belongs to another machine
		const advice = "check the spelling, push the commit that adds the host, or disable the timer of this machine if its host was removed; after a new name, apply over ssh with --adopt"
		return exit.Refuse(exit.Usage, "%s: %s has no such host; %s", t.describeSelf(), strings.Join(t.Hosts, ", "), advice)
	}
	if !inv.isInLimit(&inv.Hosts[at]) {
		return exit.Refuse(exit.Usage, "%s: the manifest is not for this host: it has limit: %s", t.describeSelf(), strings.Join(inv.rollout.Limit, ","))
	}
	inv.selected = []hosts.Host{inv.Hosts[at]}
	return nil
}

// SupplySelf gives a load on this machine what the host of Self would get over ssh.
func (t Targets) SupplySelf(ctx context.Context, o payload.Options, in *manifests.Inputs) *exit.Refusal {
	if t.vault = o.Vault; t.Hosts == nil {
		t.Hosts, t.isOfManifest = peekHead(o.Path, nil).Hosts, true
	}
	if len(t.Hosts) == 0 || peek(o.Path).Bytes == nil {
		return exit.Refuse(exit.Usage, "%s: %s needs a manifest in a file, and a file of hosts: write hosts: hosts.yaml, or give --hosts", o.Path, t.describeSelf())
	}
	inv, refused := t.readHosts(ctx, o.Path, strings.NewReader(""))
	if refused != nil {
		return refused
	}
	self := &inv.selected[0]
	if err := self.CheckValues(inv.edition); err != nil {
		return exit.Refuse(exit.Invalid, "%s: %w", t.describeSelf(), err)
	}
	o.Sources, o.Private, o.IsLenient = t.Hosts, slices.Concat(inv.files, inv.Files), true // the load reports the problems
	o.IsLocal = true
	load, refused := payload.Open(ctx, o, inv.Inventory, inv.selected)
	if refused != nil {
		return refused
	}
	if f := load.Facts(); f.IsOurs && len(f.Problems) > 0 {
		return exit.Refuse(exit.Invalid, "%w", f.Problems)
	}
	self.Stopped = nil // it needs no login
	// This load finds which variables of an Ansible inventory are used, and which ones of other hosts are secret.
	if _, refused = load.Check(ctx); refused == nil {
		load.Supply(in)
	}
	return refused
}
