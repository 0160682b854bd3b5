package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// Flags are the command-line flags for running a plan or apply on other machines.
type Flags struct {
	Targets
	Rollout
	RebootTimeout *string `placeholder:"TIME" help:"How long to wait for a host after a command with reboots: true; 0 does not wait. Default: 10m."`
	NextLogin     *string `placeholder:"LOGIN" help:"The login that has to work after the run, if the run moves it: [USER@][HOST][:PORT]."`
	AllowRelative bool    `help:"Accept managed paths that are relative to the manifest."`
}

// Check determines where the command runs, and rejects conflicting flags.
func (f *Flags) Check(paths []string, stateDir string) error {
	if err := f.Resolve(paths...); err != nil {
		return err
	}
	switch {
	case !f.IsRemote():
		return f.checkLocal()
	case len(paths) > 0 && f.SSH != nil && isHostName(paths[len(paths)-1]):
		return fmt.Errorf("%s is not a file: separate the hosts of --ssh by commas", paths[len(paths)-1])
	}
	return f.checkValues(paths, stateDir)
}

func (f *Flags) checkLocal() error {
	switch {
	case f.Batch != nil || f.MaxFailures != nil || f.RebootTimeout != nil || f.AllowRelative:
		return errors.New("--batch, --max-failures, --reboot-timeout and --allow-relative are for other machines: name them with --ssh or --hosts")
	case f.NextLogin != nil:
		return errors.New("--next-login is for other machines: name them with --ssh or --hosts")
	case f.Order != nil || f.Unreachable != nil || f.Before != nil || f.After != nil:
		return errors.New("--order, --unreachable, --before and --after are for other machines: name them with --ssh or --hosts")
	}
	return nil
}

func (f *Flags) checkValues(paths []string, stateDir string) error {
	switch {
	case len(paths) > 1 || slices.Contains(paths, "-"):
		return errors.New("the hosts get the directory of one manifest: name one file, and include the others in it")
	case stateDir != "" && !filepath.IsAbs(stateDir):
		return errors.New("--state-dir is a directory on the hosts: write an absolute path")
	}
	_, noTimeout := f.rebootTimeout()
	return errors.Join(noTimeout, f.checkNextLogin())
}

func (f *Flags) checkNextLogin() error {
	if f.NextLogin == nil {
		return nil
	}
	return hosts.CheckNext(model.Pos{File: "--next-login"}, *f.NextLogin)
}

// beatVariable lets tests shorten the heartbeat and login timeouts.
const beatVariable = "SETTLE_TEST_BEAT"

func readBeat() wire.Beat {
	beat, _ := time.ParseDuration(os.Getenv(beatVariable))
	if beat <= 0 {
		return wire.DefaultBeat
	}
	return wire.Beat(beat)
}

func (f *Flags) rebootTimeout() (time.Duration, error) {
	if f.RebootTimeout == nil {
		return 10 * time.Minute, nil
	}
	timeout, err := model.ParseDuration(*f.RebootTimeout)
	if err != nil {
		return 0, fmt.Errorf("--reboot-timeout: %w", err)
	}
	return timeout, nil
}

// isHostName reports whether a manifest argument was probably meant as a host name.
func isHostName(name string) bool {
	_, err := os.Stat(name)
	return err != nil && name != "-" && !strings.Contains(name, "/") && !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(name))
}
