package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Targets send a command to other machines.
type Targets struct {
	SSH       []string `name:"ssh" placeholder:"HOST" help:"Run on these hosts over ssh, and not here. A host is [USER@]NAME[:PORT]. SETTLE_SSH replaces the command ssh."`
	Hosts     []string `sep:"none" placeholder:"FILE" help:"Run on the hosts in this file or directory: one on each line, YAML with groups and values, an Ansible inventory, or an ansible.cfg. Default: hosts in the manifest. Repeatable."`
	Local     bool     `help:"Run on this machine, although the manifest names hosts."`
	As        *string  `placeholder:"HOST" help:"Run on this machine, with the groups and values that the file of hosts has for this host. Default: SETTLE_AS."`
	Limit     []string `placeholder:"HOST" help:"Select these hosts and groups. * matches any text, and !NAME leaves out."`
	ListHosts bool     `help:"Print the selected hosts with their logins, and connect to none."`
	Sudo      bool     `help:"Run as root on the hosts, with sudo -n."`
	AskSudo   bool     `help:"Like --sudo, and ask once for the password."`

	isOfManifest bool // its key has set Hosts
	mayBeBroken  bool // see AllowBroken
	runsNothing  bool // not even an inventory that is a program
	gathers      bool // the command is settle gather
	vault        *vault.Passwords
	password     *string // of --ask-sudo, once it was asked for
}

// The variables by which the agent of a fleet tells settle the name of its machine, and its groups with commas between them.
const (
	machineVariable = "SETTLE_FLEET_MACHINE"
	groupsVariable  = "SETTLE_FLEET_GROUPS"
)

// FleetInventory returns the inventory of a machine of a fleet, and nil on another machine.
func FleetInventory() *manifests.Inventory {
	if name := os.Getenv(machineVariable); name != "" {
		return manifests.SingleInventory(name, strings.FieldsFunc(os.Getenv(groupsVariable), func(r rune) bool { return r == ',' }))
	}
	return nil
}

// ReadHosts returns the head of a manifest if the manifest is meant for other machines. On a host and in a fleet it has arrived.
func ReadHosts(src manifests.Source) (project.Head, bool) {
	return new(Targets).findHosts(src)
}

// findHosts is ReadHosts for a command that may allow a broken manifest.
func (t *Targets) findHosts(src manifests.Source) (project.Head, bool) {
	if !project.MayHaveHosts(src) || os.Getenv(machineVariable) != "" || isSent(src.Dir) {
		return project.Head{}, false
	}
	head := t.readHead(src)
	return head, head.HasHosts
}

// isSent reports whether a directory is one that a host keeps for operators.
func isSent(dir string) bool {
	sites := filepath.Dir(dir)
	_, err := os.Stat(filepath.Join(sites, "..", "locks", filepath.Base(dir)))
	return filepath.Base(sites) == "sites" && err == nil
}

// peek returns a manifest that can be read again. Loading reports one that cannot be read.
func peek(path string) manifests.Source {
	src := manifests.Source{Path: path, Bytes: bounded.ReadSmall(path, manifests.MaxSize)}
	if src.Bytes != nil {
		src.Dir, _ = filepath.Abs(filepath.Dir(path))
	}
	return src
}

// peekHead returns the head of a manifest. Without a manifest, an ansible.cfg among the sources of hosts selects the edition that reads it.
func peekHead(manifest string, sources []string) project.Head {
	return new(Targets).peekHead(manifest, sources)
}

func (t *Targets) peekHead(manifest string, sources []string) project.Head {
	src := peek(manifest)
	head := t.readHead(src)
	if src.Bytes == nil && slices.ContainsFunc(sources, ansiblecfg.IsConfig) {
		head.Edition = ansiblecfg.Edition
	}
	return head
}

// Resolve takes the hosts from the manifests, unless the flags say where to run, and refuses flags that make no sense together.
func (t *Targets) Resolve(paths ...string) error {
	if t.As != nil || t.Self() != "" {
		return t.checkSelf()
	}
	if t.Local && t.IsRemote() {
		return errors.New("--local excludes --ssh and --hosts: give one of them")
	}
	if len(paths) == 0 || paths[0] == "" {
		paths = []string{argfiles.DefaultManifest}
	}
	for i := 0; i < len(paths) && !t.Local && !t.IsRemote(); i++ {
		if head, ok := t.findHosts(peek(paths[i])); ok {
			if t.Hosts, t.isOfManifest = head.Hosts, true; len(t.Hosts) == 0 {
				return explainNoFile(paths[i], head)
			}
		}
	}
	return t.check()
}

func explainNoFile(manifest string, head project.Head) error {
	switch {
	case len(head.Rollout.Problems) > 0:
		return head.Rollout.Problems
	case head.Rollout.Places != nil:
		return fmt.Errorf("%s: hosts names no file: write file: hosts.yaml under it, or give --hosts or --local", manifest)
	}
	return fmt.Errorf("%s: hosts names no file: write hosts: hosts.yaml, or give --local", manifest)
}

func (t *Targets) check() error {
	switch {
	case !t.IsRemote() && (t.Limit != nil || t.ListHosts || t.isSudo()):
		return errors.New("--limit, --list-hosts, --sudo and --ask-sudo are for other machines: name them with --ssh or --hosts")
	case !t.IsRemote():
	case t.SSH != nil && t.Hosts != nil:
		return errors.New("--ssh and --hosts exclude each other: select hosts of the file with --limit")
	case len(t.SSH)+len(t.Hosts) == 0 || slices.Contains(t.Hosts, ""):
		return errors.New("--ssh or --hosts is empty: name hosts, or leave the flag out for this machine")
	case t.Limit != nil && (len(t.Limit) == 0 || slices.Contains(t.Limit, "")):
		return errors.New("--limit names no host: leave it out for all hosts")
	}
	return nil
}

// IsRemote reports whether the command is for other machines. An empty --ssh is, too: a variable
// that a script did not set must not turn the run on this machine.
func (t *Targets) IsRemote() bool { return t.SSH != nil || t.Hosts != nil && t.Self() == "" }

func (t *Targets) isSudo() bool { return t.Sudo || t.AskSudo }

// inventory is the hosts that the flags name.
type inventory struct {
	*hosts.Inventory
	selected []hosts.Host
	rollout  project.Rollout
	edition  int      // of the manifest
	files    []string // that list them

	isReversed bool // the last group of the order goes first

	own       map[string]bool // the ids in the manifest's limit; nil without one
	isAsked   map[string]bool // for settle gather: the ids that --limit selects
	outsiders []hosts.Host    // and the hosts outside of the manifest's limit
}

func (inv *inventory) isInLimit(h *hosts.Host) bool { return inv.own == nil || inv.own[h.ID] }

// readHosts returns the hosts that the flags name, with the logins of those that they select.
func (t *Targets) readHosts(ctx context.Context, manifest string, stdin io.Reader) (inv inventory, refused *exit.Refusal) {
	head := t.peekHead(manifest, t.Hosts)
	inv.rollout, inv.edition = head.Rollout, head.Edition
	if len(inv.rollout.Problems) > 0 {
		return inv, exit.Refuse(exit.Invalid, "%w", inv.rollout.Problems)
	}
	config, badConfig := ansiblecfg.Find(manifest, slices.Concat(t.Hosts, head.Hosts))
	var err error
	inv.Inventory, err = hosts.FromNames("--ssh", t.SSH)
	if t.Hosts != nil {
		in := hostFiles{Targets: t, stdin: stdin, options: hosts.Options{Edition: head.Edition, Ansible: head.Ansible, Vault: t.vault, Config: *config}, badConfig: badConfig}
		if refused := in.read(ctx, manifest); refused != nil {
			return inv, refused
		}
		for _, file := range in.files {
			inv.files = append(inv.files, file.Path)
		}
		inv.Inventory, err = hosts.Read(in.options, in.files...)
		if err != nil && !errors.As(err, new(*hosts.NameError)) {
			return inv, exit.Refuse(exit.Invalid, "%w", err)
		}
	}
	// Also without an inventory, ansible.cfg may name a password that must not travel.
	if badConfig != nil && readsConfig(head) {
		return inv, exit.Refuse(exit.Invalid, "%w", badConfig)
	}
	if err == nil && len(t.SSH) == 1 && isHostsFile(t.SSH[0]) {
		err = fmt.Errorf("--ssh: %s is a file: write --hosts %[1]s, or name the hosts", t.SSH[0])
	}
	if err != nil {
		return inv, exit.Refuse(exit.Usage, "%w", err)
	}
	if refused = t.selectHosts(&inv, manifest); refused != nil {
		inv.selected = nil
		return inv, refused
	}
	inv.selected = inv.LeaveOut(inv.selected)
	inv.FindLogins(inv.selected)
	inv.FindSudo(inv.selected, t.Sudo, t.AskSudo)
	inv.NoteConfig(inv.selected)
	if t.gathers {
		inv.setOutsidersApart()
	}
	return inv, nil
}

func readsConfig(head project.Head) bool {
	return model.ReadsAnsibleConfig.In(head.Edition) || head.Ansible != ""
}

// isHostsFile reports whether the name of a host was meant as that of a file.
func isHostsFile(name string) bool {
	_, err := os.Stat(name)
	return err == nil && slices.Contains([]string{".yaml", ".yml", ".ini", ".txt"}, filepath.Ext(name))
}
