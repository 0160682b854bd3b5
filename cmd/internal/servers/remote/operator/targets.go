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

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// Targets contains the flags that select the machines on which a command runs.
type Targets struct {
	SSH       []string `name:"ssh" placeholder:"HOST" help:"Run on these hosts over ssh, and not here. A host is [USER@]NAME[:PORT]. SETTLE_SSH replaces the command ssh."`
	Hosts     []string `sep:"none" placeholder:"FILE" help:"Run on the hosts in this file or directory: one on each line, YAML with groups and values, an Ansible inventory, or an ansible.cfg. Default: hosts in the manifest. Repeatable."`
	Local     bool     `help:"Run on this machine, although the manifest names hosts."`
	As        *string  `placeholder:"HOST" help:"Run on this machine, with the groups and values that the file of hosts has for this host. Default: SETTLE_AS."`
	Limit     []string `placeholder:"HOST" help:"Select these hosts and groups. * matches any text, and !NAME leaves out."`
	ListHosts bool     `help:"Print the selected hosts with their logins, and connect to none."`
	Sudo      bool     `help:"Run as root on the hosts, with sudo -n."`
	AskSudo   bool     `help:"Like --sudo, and ask once for the password. Without a terminal, read it from standard input. A host with sudo: false or ansible_become=false stays without sudo."`

	isOfManifest bool // Hosts came from the manifest's `hosts` key
	mayBeBroken  bool // see AllowBroken
	runsNothing  bool // the command runs no programs, not even a dynamic inventory
	gathers      bool // the command is `settle gather`
	vault        *vault.Passwords
	password     *string // the --ask-sudo password, once entered
}

// The settle-fleet agent passes the machine's name and comma-separated groups in these environment variables.
const (
	machineVariable = "SETTLE_FLEET_MACHINE"
	groupsVariable  = "SETTLE_FLEET_GROUPS"
)

// FleetInventory returns a single-host inventory if the settle-fleet agent started settle, and otherwise nil.
func FleetInventory() *manifests.Inventory {
	if name := os.Getenv(machineVariable); name != "" {
		return manifests.SingleInventory(name, strings.FieldsFunc(os.Getenv(groupsVariable), func(r rune) bool { return r == ',' }))
	}
	return nil
}

// ReadHosts returns the manifest's top-level keys, and whether it must be sent to other machines. That is false under
// settle-fleet, and for a manifest already uploaded to this host.
func ReadHosts(src manifests.Source) (project.Head, bool) {
	return new(Targets).findHosts(src)
}

// findHosts implements ReadHosts, and honors AllowBroken.
func (t *Targets) findHosts(src manifests.Source) (project.Head, bool) {
	if !project.MayHaveHosts(src) || os.Getenv(machineVariable) != "" || isSent(src.Dir) {
		return project.Head{}, false
	}
	head := t.readHead(src)
	return head, head.HasHosts
}

// isSent reports whether dir is a project directory that a controller uploaded to this host.
func isSent(dir string) bool {
	sites := filepath.Dir(dir)
	_, err := os.Stat(filepath.Join(sites, "..", "locks", filepath.Base(dir)))
	return filepath.Base(sites) == "sites" && err == nil
}

// peek reads a manifest if it is a regular file, so that a pipe is not consumed. The loader reports read errors later.
func peek(path string) manifests.Source {
	src := manifests.Source{Path: path, Bytes: bounded.ReadSmall(path, manifests.MaxSize)}
	if src.Bytes != nil {
		src.Dir, _ = filepath.Abs(filepath.Dir(path))
	}
	return src
}

// peekHead returns the manifest's top-level keys.
func peekHead(manifest string) project.Head { return project.ReadHead(peek(manifest)) }

// Resolve takes the hosts from the manifests, unless flags specify where to run. It rejects conflicting flags.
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

// IsRemote reports whether the command is for other machines. An empty --ssh counts, so that an unset variable in a script
// cannot cause a local run.
func (t *Targets) IsRemote() bool { return t.SSH != nil || t.Hosts != nil && t.Self() == "" }

func (t *Targets) isSudo() bool { return t.Sudo || t.AskSudo }

// inventory is the loaded inventory, with the hosts selected for this command.
type inventory struct {
	*hosts.Inventory
	selected []hosts.Host
	rollout  project.Rollout
	files    []string // inventory files that were read or skipped

	fileNotes model.Problems // about the files in inventory directories; Notes has them too

	isReversed bool // process the groups in `order` last to first

	own       map[string]bool // ids of the hosts in the manifest's `limit`; nil if there is none
	isAsked   map[string]bool // for `settle gather`: ids that --limit selects
	outsiders []hosts.Host    // for `settle gather`: hosts outside the manifest's `limit`
}

func (inv *inventory) isInLimit(h *hosts.Host) bool { return inv.own == nil || inv.own[h.ID] }

// readHosts reads the inventory, selects the hosts, and resolves their logins.
func (t *Targets) readHosts(ctx context.Context, manifest string, stdin io.Reader) (inv inventory, refused *exit.Refusal) {
	head := t.readHead(peek(manifest))
	inv.rollout = head.Rollout
	if len(inv.rollout.Problems) > 0 {
		return inv, exit.Refuse(exit.Invalid, "%w", inv.rollout.Problems)
	}
	config, badConfig := ansiblecfg.Find(manifest, slices.Concat(t.Hosts, head.Hosts))
	var err error
	inv.Inventory, err = hosts.FromNames("--ssh", t.SSH)
	if t.Hosts != nil {
		in := hostFiles{Targets: t, stdin: stdin, options: hosts.Options{Ansible: head.Ansible, Vault: t.vault, Config: *config}, badConfig: badConfig}
		if refused := in.read(ctx, manifest); refused != nil {
			return inv, refused
		}
		inv.files, inv.fileNotes = in.skipped, in.options.Notes
		for _, file := range in.files {
			inv.files = append(inv.files, file.Path)
		}
		inv.Inventory, err = hosts.Read(in.options, in.files...)
		if err != nil && !errors.As(err, new(*hosts.NameError)) {
			return inv, exit.Refuse(exit.Invalid, "%w", err)
		}
	}
	// Fail even without an inventory, because ansible.cfg may name a password file that must not be sent.
	if badConfig != nil {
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
	inv.NoteConfig()
	if t.gathers {
		inv.setOutsidersApart()
	}
	return inv, nil
}

// isHostsFile reports whether an --ssh argument was probably meant as an inventory file.
func isHostsFile(name string) bool {
	_, err := os.Stat(name)
	return err == nil && slices.Contains([]string{".yaml", ".yml", ".ini", ".txt"}, filepath.Ext(name))
}
