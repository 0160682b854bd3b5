//go:build linux

// Command inmachine runs a bash script in a disposable machine that has no network: inmachine PACKAGES SCRIPT
//
// It first installs the Debian packages there. The script gets the standard input and output of this program.
// testdata/releases/make uses it to record what needs systemd.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/settle-cm/settle/testdata/machine"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: inmachine PACKAGES SCRIPT")
		os.Exit(2) //nolint:forbidigo // this is main
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "inmachine:", err)
		os.Exit(1) //nolint:forbidigo // this is main
	}
}

func run(packages, script string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) //nolint:forbidigo // the program has no other context
	defer stop()
	m, err := machine.BootOffline()
	if err != nil {
		return err
	}
	defer m.Stop()

	install := "DEBIAN_FRONTEND=noninteractive apt-get -qy -o Dpkg::Options::=--force-unsafe-io --no-install-recommends --no-upgrade install " + packages
	download := install + " --download-only"
	if out, err := m.Online().Command(ctx, "sh", "-c", download+" || { apt-get -q update && "+download+"; }").CombinedOutput(); err != nil {
		return fmt.Errorf("download the packages: %w: %s", err, out)
	}
	if out, err := m.Command(ctx, "sh", "-c", install+" --no-download").CombinedOutput(); err != nil {
		return fmt.Errorf("install the packages: %w: %s", err, out)
	}
	c := m.Command(ctx, "bash", "-euo", "pipefail", "-c", script)
	c.Stdin = os.Stdin
	c.Stdout = os.Stdout
	c.Stderr = os.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("run the script: %w", err)
	}
	return nil
}
