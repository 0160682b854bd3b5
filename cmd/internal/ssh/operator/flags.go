package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/cmd/internal/cmdline"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/source"
	"github.com/settle-cm/settle/cmd/internal/ssh/drive"
	"github.com/settle-cm/settle/cmd/internal/ssh/hosts"
)

// Flags send a plan or an apply to other machines.
type Flags struct {
	SSH           []string `name:"ssh" placeholder:"HOST" help:"Run on these hosts over ssh, and not here. A host is [USER@]NAME[:PORT]. SETTLE_SSH replaces the command ssh."`
	Hosts         *string  `placeholder:"FILE" help:"Run on the hosts in this file: one on each line, YAML with groups and values, or an Ansible inventory."`
	Limit         []string `placeholder:"HOST" help:"Select these hosts and groups. * matches any text, and !NAME leaves out."`
	Sudo          bool     `help:"Run as root on the hosts, with sudo -n."`
	AskSudo       bool     `help:"Like --sudo, and ask once for the password."`
	Batch         *int     `placeholder:"N" help:"Go N hosts at a time, and stop after a batch with failures. Default: 20 at once, without a stop."`
	MaxFailures   *int     `placeholder:"N" help:"Go on after a batch in which at most N hosts failed. Default: 0."`
	AllowRelative bool     `help:"Accept managed paths that are relative to the manifest."`
}

// IsRemote reports whether the command is for other machines. An empty --ssh is, too: a variable
// that a script did not set must not turn the run on this machine.
func (f *Flags) IsRemote() bool { return f.SSH != nil || f.Hosts != nil }

func (f *Flags) isSudo() bool { return f.Sudo || f.AskSudo }

// HostsFile returns the file of --hosts, or "".
func (f *Flags) HostsFile() string {
	if f.Hosts == nil {
		return ""
	}
	return *f.Hosts
}

// Check refuses flags that make no sense together. saved is the file of --plan or --out.
func (f *Flags) Check(paths []string, stateDir, saved string) error {
	switch {
	case !f.IsRemote() && !reflect.ValueOf(*f).IsZero():
		return errors.New("--limit, --sudo, --ask-sudo, --batch, --max-failures and --allow-relative are for other machines: name them with --ssh or --hosts")
	case !f.IsRemote():
		return nil
	case len(paths) > 0 && f.SSH != nil && isHostName(paths[len(paths)-1]):
		return fmt.Errorf("%s is not a file: separate the hosts of --ssh by commas", paths[len(paths)-1])
	case len(paths) > 1 || slices.Contains(paths, "-"):
		return errors.New("the hosts get the directory of one manifest: name one file, and include the others in it")
	case saved != "":
		return errors.New("a saved plan is of one machine: over ssh, use settle apply --confirm")
	}
	return f.checkValues(stateDir)
}

func (f *Flags) checkValues(stateDir string) error {
	switch {
	case f.SSH != nil && f.Hosts != nil:
		return errors.New("--ssh and --hosts exclude each other: select hosts of the file with --limit")
	case len(f.SSH) == 0 && f.HostsFile() == "":
		return errors.New("--ssh or --hosts is empty: name hosts, or leave the flag out for this machine")
	case f.Limit != nil && (len(f.Limit) == 0 || slices.Contains(f.Limit, "")):
		return errors.New("--limit names no host: leave it out for all hosts")
	case stateDir != "" && !filepath.IsAbs(stateDir):
		return errors.New("--state-dir is a directory on the hosts: write an absolute path")
	}
	_, err := f.batches()
	return err
}

func (f *Flags) batches() (b drive.Batches, err error) {
	if f.Batch != nil {
		if b.Size = *f.Batch; b.Size < 1 {
			return b, errors.New("--batch must be at least 1")
		}
	}
	if f.MaxFailures != nil {
		if b.MaxFailures = *f.MaxFailures; b.MaxFailures < 0 || b.Size == 0 {
			return b, errors.New("--max-failures takes 0 or more, and needs --batch")
		}
	}
	return b, nil
}

// readHosts returns the hosts that the flags name, and those of them that they select.
func (f *Flags) readHosts(ctx context.Context, stdin io.Reader) (*hosts.Inventory, []hosts.Host, *exit.Refusal) {
	inv, err := hosts.FromNames("--ssh", f.SSH)
	if path := f.HostsFile(); path != "" {
		text, unread := source.ReadFile(ctx, path, stdin)
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			return nil, nil, exit.Refuse(exit.Unreadable, "--hosts %s is a directory: name the file of hosts in it", path)
		}
		if unread != nil {
			return nil, nil, exit.Refuse(exit.Unreadable, "--hosts %s: %w", path, source.ExplainError(unread, ": name a file, or list hosts with --ssh"))
		}
		if inv, err = hosts.Read(path, text); err != nil && !errors.As(err, new(*hosts.NameError)) {
			return nil, nil, exit.Refuse(exit.Invalid, "%w", err)
		}
	}
	if err == nil && len(f.SSH) == 1 && isHostsFile(f.SSH[0]) {
		err = fmt.Errorf("--ssh: %s is a file: write --hosts %[1]s, or name the hosts", f.SSH[0])
	}
	if err != nil {
		return nil, nil, exit.Refuse(exit.Usage, "%w", err)
	}
	selected, err := inv.Limit(f.Limit)
	if err != nil {
		return nil, nil, exit.Refuse(exit.Usage, "--limit: %w", err)
	}
	return inv, selected, nil
}

// isHostName reports whether the name of a manifest was meant as that of a host.
func isHostName(name string) bool {
	_, err := os.Stat(name)
	return err != nil && name != "-" && !strings.Contains(name, "/") && !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(name))
}

// isHostsFile reports whether the name of a host was meant as that of a file.
func isHostsFile(name string) bool {
	_, err := os.Stat(name)
	return err == nil && slices.Contains([]string{".yaml", ".yml", ".ini", ".txt"}, filepath.Ext(name))
}

// ownFlags stay on this machine, with those of the groups ssh and general. The contents
// of files of values are sent in their place.
var ownFlags = []string{"output", "ci", "report", "var-file", "facts-file", "identity"}

// PassFlags returns the command and the flags of a command line that the hosts get: all that are
// not the operator's, so a new flag needs nothing here. Every short flag is the operator's.
func PassFlags(root *kong.Node, command string, args []string) []string {
	node := cmdline.FindCommand(root, command)
	passed := []string{command}
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		word := args[i]
		if !strings.HasPrefix(word, "-") {
			continue
		}
		name, _, _ := strings.Cut(word, "=")
		if cmdline.FlagBeforeValue(node, word) != nil && i+1 < len(args) {
			i++
			word += "=" + args[i]
		}
		flag := cmdline.FindFlag(node, name)
		if flag != nil && !slices.Contains(ownFlags, flag.Name) && (flag.Group == nil || flag.Group.Key != "ssh" && flag.Group.Key != "general") {
			passed = append(passed, word)
		}
	}
	return passed
}
