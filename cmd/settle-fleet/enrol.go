package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/permissions"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/providers/replace"
)

// permissionsCommand prints configuration and does not apply it: only the administrator of
// the server may give rights, and a file can be reviewed.
type permissionsCommand struct {
	Machine  string   `arg:"" optional:"" help:"Print only the entry of this machine."`
	Fleet    string   `required:"" env:"SETTLE_FLEET" help:"The fleet."`
	NKey     string   `name:"nkey" placeholder:"KEY" help:"The public key that settle-fleet join printed for this machine."`
	From     string   `placeholder:"FILE" help:"Print the entries of all machines in this file. It has the lines that join printed; - is standard input."`
	Accounts bool     `help:"Print the accounts of the fleet, once for a server."`
	Operator []string `placeholder:"KEY" help:"The public key of an operator, for --accounts. Repeatable."`
	Include  string   `default:"machines.conf" placeholder:"FILE" help:"The file with the entries of the machines, for --accounts. Default: machines.conf."`
}

// Validate wants exactly one thing to print. kong calls it.
func (c *permissionsCommand) Validate() error {
	count := 0
	for _, given := range []bool{c.Machine != "", c.From != "", c.Accounts} {
		if given {
			count++
		}
	}
	switch {
	case count != 1:
		return errors.New("give a machine with --nkey, --from, or --accounts")
	case c.Machine != "" && !bus.IsPublicKey(c.NKey):
		return errors.New("--nkey: give the public key that settle-fleet join has printed; it begins with U")
	case c.Accounts && (len(c.Operator) == 0 || slices.ContainsFunc(c.Operator, func(key string) bool { return !bus.IsPublicKey(key) })):
		return errors.New("--operator: give the public key of each operator; it begins with U")
	}
	return release.CheckName("--fleet", c.Fleet)
}

// run prints the accounts, the entry of one machine, or the list of all machines.
func (c *permissionsCommand) run(_ context.Context, a *app) error {
	switch {
	case c.Accounts:
		return a.printf("%s", permissions.Accounts(c.Fleet, c.Operator, c.Include))
	case c.Machine != "":
		if err := release.CheckMachine(c.Machine); err != nil {
			return exitWith(exitUsage, err)
		}
		return a.printf("%s", permissions.User(c.Fleet, permissions.Machine{Name: c.Machine, NKey: c.NKey}))
	}
	machines, err := readMachines(c.From, a.in)
	if err != nil {
		return err
	}
	return a.printf("%s", permissions.Users(c.Fleet, machines))
}

// readMachines reads lines of MACHINE KEY. Of a machine that joined again the
// last line counts.
func readMachines(from string, stdin io.Reader) ([]permissions.Machine, error) {
	if from != "-" {
		file, err := os.Open(from)
		if err != nil {
			return nil, exitWith(exitUnreadable, fmt.Errorf("read machines: %w", err))
		}
		defer file.Close()
		stdin = file
	}
	var machines []permissions.Machine
	var problems []error
	at := map[string]int{}
	lines := bufio.NewScanner(stdin)
	for number := 1; lines.Scan(); number++ {
		fields := strings.Fields(lines.Text())
		switch {
		case len(fields) == 0:
		case len(fields) != 2 || release.CheckMachine(fields[0]) != nil || !bus.IsPublicKey(fields[1]):
			problems = append(problems, fmt.Errorf("%s:%d: write MACHINE KEY, as settle-fleet join prints it", from, number))
		default:
			m := permissions.Machine{Name: fields[0], NKey: fields[1]}
			if i, known := at[m.Name]; known {
				machines[i] = m
				continue
			}
			at[m.Name] = len(machines)
			machines = append(machines, m)
		}
	}
	return machines, exitWith(exitInvalid, errors.Join(append(problems, lines.Err())...))
}

// keyCommand makes an nkey, so that a new user needs no other tool of NATS for the first
// steps.
type keyCommand struct {
	Output string `arg:"" help:"The file for the key. It must not exist."`
}

// run makes the key of an operator and prints its public part.
func (c *keyCommand) run(_ context.Context, a *app) error {
	if _, err := os.Stat(c.Output); err == nil {
		return exitWith(exitUnwritten, fmt.Errorf("make key: %s exists already", c.Output))
	}
	seed, public, err := bus.NewKey()
	if err == nil {
		err = replace.File(c.Output, append(seed, '\n'), 0o600)
	}
	if err != nil {
		return exitWith(exitUnwritten, fmt.Errorf("make key: %w", err))
	}
	return a.printf("%s\n", public)
}
