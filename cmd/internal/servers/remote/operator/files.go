package operator

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
)

var errNotRun = errors.New("this command runs no program, so it loads the manifest without the hosts and their values")

// hostFiles reads the inventory files named by --hosts or the manifest.
type hostFiles struct {
	*Targets
	stdin io.Reader

	options   hosts.Options
	files     []hosts.File
	skipped   []string // as in hosts.Directory, for all directories
	badConfig error    // error from reading ansible.cfg
}

func (in *hostFiles) read(ctx context.Context, manifest string) *exit.Refusal {
	by := "--hosts"
	if in.isOfManifest {
		by = "hosts:"
	}
	for _, named := range in.Hosts {
		var refused *exit.Refusal
		if ansiblecfg.IsConfig(named) {
			refused = in.readConfigured(ctx, by, named)
		} else {
			refused = in.readSource(ctx, by, named)
		}
		if refused != nil {
			return refused
		}
	}
	in.options.VarsDirs = append(in.options.VarsDirs, filepath.Dir(manifest))
	return nil
}

// readConfigured reads the inventory that an ansible.cfg names.
func (in *hostFiles) readConfigured(ctx context.Context, by, path string) *exit.Refusal {
	config := &in.options.Config // the first ansible.cfg found
	switch _, missing := os.Stat(path); {
	case in.badConfig != nil && missing != nil:
		return exit.Refuse(exit.Unreadable, "%s %w", by, in.badConfig)
	case in.badConfig != nil:
		return exit.Refuse(exit.Invalid, "%w", in.badConfig)
	case path != config.Path:
		return exit.Refuse(exit.Usage, "%s %s: %s is named too: name only one", by, path, config.Path)
	case len(config.Inventory) == 0:
		return exit.Refuse(exit.Invalid, "%s %s: the file has no inventory under [defaults]: name the inventory in its place", by, path)
	}
	if in.isOfManifest && !in.runsNothing {
		if refused := refuseOtherHosts(config); refused != nil {
			return refused
		}
	}
	for _, named := range config.Inventory {
		if refused := in.readSource(ctx, path+": inventory", named); refused != nil {
			return refused
		}
	}
	return nil
}

// refuseOtherHosts returns an error if ANSIBLE_INVENTORY or ANSIBLE_CONFIG would point Ansible at different hosts, such as
// staging.
func refuseOtherHosts(config *ansiblecfg.Config) *exit.Refusal {
	for _, pair := range [][2]string{{"ANSIBLE_INVENTORY", strings.Join(config.Inventory, ",")}, {"ANSIBLE_CONFIG", config.Path}} {
		name, named := pair[0], os.Getenv(pair[0])
		theirs, _ := os.Stat(named) // os.SameFile is false for a missing file
		ours, _ := os.Stat(pair[1])
		if named != "" && !os.SameFile(theirs, ours) {
			return exit.Refuse(exit.Usage, "%s names %s, but settle would take the hosts of %s: choose with --hosts, or unset the variable", name, named, config.Path)
		}
	}
	return nil
}

// readSource reads an inventory file or directory, and records where to look for its group_vars and host_vars.
func (in *hostFiles) readSource(ctx context.Context, by, named string) *exit.Refusal {
	otherwise := ": name a file, or list hosts with --ssh"
	if in.isOfManifest {
		otherwise = ": name a file, relative to the manifest; --local runs on this machine"
	}
	paths, dir := []string{named}, filepath.Dir(named)
	if info, err := os.Stat(named); err == nil && info.IsDir() {
		found, err := hosts.ScanDirectory(named, in.options.Config)
		if err != nil {
			return exit.Refuse(exit.Unreadable, "%s %s: %w", by, named, err)
		}
		in.skipped = append(in.skipped, found.Skipped...)
		in.options.Notes = append(in.options.Notes, found.Notes...)
		paths = found.Files
		dir = filepath.Clean(named)
	}
	for _, path := range paths {
		text, err := argfiles.ReadFile(ctx, path, in.stdin)
		file := hosts.File{Path: path, Data: text}
		switch {
		case err != nil:
			err = argfiles.ExplainError(err, otherwise)
		case !file.IsProgram():
		case in.runsNothing:
			err = errNotRun
		default:
			file, err = file.Run(ctx)
		}
		if err != nil {
			return exit.Refuse(exit.Unreadable, "%s %s: %w", by, path, err)
		}
		in.files = append(in.files, file)
	}
	in.options.VarsDirs = append(in.options.VarsDirs, dir)
	return nil
}
