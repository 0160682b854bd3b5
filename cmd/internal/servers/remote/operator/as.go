package operator

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// AsVariable is the environment variable equivalent of --as.
const AsVariable = "SETTLE_AS"

// Self returns this machine's inventory name from --as or SETTLE_AS, or "".
func (t *Targets) Self() string {
	switch {
	case t.As != nil:
		return *t.As
	case t.runsNothing || os.Getenv(machineVariable) != "": // ignore SETTLE_AS in a preview, or under settle-fleet
		return ""
	}
	return os.Getenv(AsVariable)
}

// describeSelf formats --as or SETTLE_AS, whichever was used, for messages.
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

// selectSelf selects the inventory host named by --as. Patterns and groups are not accepted.
func (t *Targets) selectSelf(inv *inventory) *exit.Refusal {
	name := t.Self()
	at := slices.IndexFunc(inv.Hosts, func(h hosts.Host) bool { return h.ID == name || h.Name == name })
	if at < 0 && t.runsNothing {
		return exit.Refuse(exit.Usage, "%s: %s has no such host; settle plan --list-hosts shows the names", t.describeSelf(), strings.Join(t.Hosts, ", "))
	}
	if at < 0 { // do not suggest a similar name: it probably belongs to another machine
		const advice = "check the spelling, push the commit that adds the host, or disable the timer of this machine if its host was removed; after a new name, apply over ssh with --adopt"
		return exit.Refuse(exit.Usage, "%s: %s has no such host; %s", t.describeSelf(), strings.Join(t.Hosts, ", "), advice)
	}
	if !inv.isInLimit(&inv.Hosts[at]) {
		return exit.Refuse(exit.Usage, "%s: the manifest is not for this host: it has limit: %s", t.describeSelf(), strings.Join(inv.rollout.Limit, ","))
	}
	inv.selected = []hosts.Host{inv.Hosts[at]}
	return nil
}

// SupplySelf sets the inputs of a local run with --as to the variables and inventory that the host would get over ssh.
// It calls note for each note about a file in an inventory directory.
func (t Targets) SupplySelf(ctx context.Context, o payload.Options, in *manifests.Inputs, note func(model.Problem)) *exit.Refusal {
	if t.vault = o.Vault; t.Hosts == nil {
		t.Hosts, t.isOfManifest = peekHead(o.Path).Hosts, true
	}
	if len(t.Hosts) == 0 || peek(o.Path).Bytes == nil {
		return exit.Refuse(exit.Usage, "%s: %s needs a manifest in a file, and a file of hosts: write hosts: hosts.yaml, or give --hosts", o.Path, t.describeSelf())
	}
	inv, refused := t.readHosts(ctx, o.Path, strings.NewReader(""))
	for _, n := range inv.fileNotes { // before the error, because the host may be in a skipped file
		note(n)
	}
	if refused != nil {
		return refused
	}
	self := &inv.selected[0]
	if err := self.CheckValues(); err != nil {
		return exit.Refuse(exit.Invalid, "%s: %w", t.describeSelf(), err)
	}
	o.Sources, o.Private, o.IsLenient = t.Hosts, slices.Concat(inv.files, inv.Files), true // the run's own load reports errors
	o.IsLocal = true
	load, refused := payload.Open(ctx, o, inv.Inventory, inv.selected)
	if refused != nil {
		return refused
	}
	if f := load.Facts(); f.IsOurs && len(f.Problems) > 0 {
		return exit.Refuse(exit.Invalid, "%w", f.Problems)
	}
	self.Stopped = nil // a local run needs no ssh login
	// Check finds which Ansible inventory variables are used, and which variables of other hosts are secret.
	if _, refused = load.Check(ctx); refused == nil {
		load.Supply(in)
	}
	return refused
}
