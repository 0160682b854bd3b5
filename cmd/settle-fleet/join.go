package main

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signature"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/replace"
)

// joinCommand enrolls this machine in a fleet. It needs no connection and no secret, so it can run over ssh, in an image
// build or in cloud-init, before the machine is registered with the server.
type joinCommand struct {
	Fleet    string            `required:"" env:"SETTLE_FLEET" help:"The fleet to join."`
	Server   string            `placeholder:"URL" help:"The NATS server, such as nats://nats.example.com; for a cluster several, joined by commas."`
	From     string            `placeholder:"SOURCE" help:"Take releases from this https URL or directory, instead of NATS."`
	Machine  string            `placeholder:"NAME" help:"The name of this machine. Default: the one it has joined with, else its host name."`
	Releases []string          `required:"" placeholder:"NAME" help:"The releases to follow, in this order."`
	Labels   map[string]string `mapsep:"," placeholder:"KEY=VALUE" help:"The labels of this machine, joined by commas."`
	Dir      string            `default:"/etc/settle" env:"SETTLE_FLEET_DIR" help:"Where to write fleet.yaml and the key. Default: /etc/settle."`
	Signers  string            `placeholder:"FILE" help:"An allowed_signers file to install; - is standard input."`
	CA       string            `name:"ca" placeholder:"FILE" help:"The certificate authority of --server, or without that of --from. A file with a relative path is installed."`
}

// Validate rejects flags that would give an unusable configuration. kong calls it.
func (c *joinCommand) Validate() error {
	if c.Server == "" && c.From == "" {
		return errors.New("give --server for NATS, or --from for a web server or a directory")
	}
	for address := range strings.SplitSeq(c.Server, ",") {
		scheme, _, has := strings.Cut(strings.TrimSpace(address), "://")
		if has && scheme != "nats" && scheme != "tls" && scheme != "ws" && scheme != "wss" {
			return fmt.Errorf("--server %s: write nats://HOST or tls://HOST; for a web server, use --from", source.Redact(address))
		}
	}
	return release.CheckName("--fleet", c.Fleet)
}

type joinFile struct {
	name string
	text []byte
	mode os.FileMode
}

// run validates all input before it writes any file. With NATS, it prints the machine's name and public key, as input for
// `settle-fleet permissions`.
func (c *joinCommand) run(_ context.Context, a *app) error {
	signers, err := c.signersFile(a.in)
	if err != nil {
		return err
	}
	authority, err := c.authorityFile()
	if err != nil {
		return err
	}
	configuration, warnings, err := c.configFile(authority.name)
	if err != nil {
		return err
	}
	files, public, err := c.natsFiles(authority.name)
	if err != nil {
		return err
	}
	err = os.MkdirAll(c.Dir, 0o755)
	for _, file := range slices.Concat([]joinFile{authority}, files, []joinFile{signers, configuration}) { // fleet.yaml goes last, because it lets the systemd unit start
		if err == nil && file.text != nil {
			err = replace.File(filepath.Join(c.Dir, file.name), file.text, file.mode)
		}
	}
	if err != nil {
		return exitWith(exitUnwritten, fmt.Errorf("join: %w", err))
	}
	for _, warning := range warnings {
		a.log.Warn(warning)
	}
	if public == "" {
		return nil
	}
	return a.printf("%s %s\n", c.Machine, public)
}

// signersFile reads the keys that may sign releases. "-" means stdin, for use over ssh when the file is on the user's
// machine.
func (c *joinCommand) signersFile(stdin io.Reader) (file joinFile, err error) {
	file = joinFile{name: "allowed_signers", mode: 0o644}
	switch c.Signers {
	case "":
		return file, nil
	case "-":
		file.text, err = bounded.Read(stdin, bounded.Text)
	default:
		file.text, err = bounded.ReadFile(c.Signers, bounded.Text)
	}
	if err != nil {
		return file, exitWith(exitUnwritten, fmt.Errorf("--signers: %w", err))
	}
	signers, err := signature.ParseSigners(file.text)
	if err == nil && signers.IsEmpty() {
		err = errors.New("it has no ssh-ed25519 key, so this machine would refuse every release")
	}
	if err != nil {
		return file, exitWith(exitInvalid, fmt.Errorf("--signers %s: %w", c.Signers, err))
	}
	return file, nil
}

// configFile returns fleet.yaml updated with the flags. file.text is nil if nothing changes.
func (c *joinCommand) configFile(ca string) (file joinFile, warnings []string, err error) {
	path := filepath.Join(c.Dir, "fleet.yaml")
	old, err := bounded.ReadFile(path, bounded.Text)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return file, nil, exitWith(exitUnwritten, fmt.Errorf("join: %w", err))
	}
	if c.From != "" && !strings.Contains(c.From, "://") {
		if c.From, err = filepath.Abs(c.From); err != nil {
			return file, nil, exitWith(exitUsage, fmt.Errorf("--from: %w", err))
		}
	}
	if c.Server != "" {
		ca = "" // the CA goes into nats.json instead
	}
	joined, err := config.Join(path, old, config.Joining{
		Fleet: c.Fleet, Machine: c.Machine, Releases: c.Releases, Labels: c.Labels, From: c.From, CA: ca, NATS: c.Server != "", Signers: c.Signers != "",
	})
	if err != nil {
		return file, nil, exitWith(exitUsage, err)
	}
	c.Machine = joined.Machine
	return joinFile{"fleet.yaml", joined.Text, 0o600}, joined.Warnings, nil
}

// natsFiles returns the NATS connection files and this machine's public key. It keeps an existing key and TLS settings, so
// that joining again cannot lock the machine out.
func (c *joinCommand) natsFiles(ca string) (files []joinFile, public string, err error) {
	if c.Server == "" {
		return nil, "", nil
	}
	seed, err := bounded.ReadFile(filepath.Join(c.Dir, "machine.nk"), bounded.Text)
	if errors.Is(err, os.ErrNotExist) {
		seed, public, err = bus.NewKey()
		files = append(files, joinFile{"machine.nk", append(seed, '\n'), 0o600})
	} else if err == nil {
		public, err = bus.PublicKey(seed)
	}
	if err != nil {
		return nil, "", exitWith(exitUnwritten, fmt.Errorf("join: read machine.nk: %w", err))
	}
	old, err := bus.LoadContext(c.Dir + "/nats.json")
	if err != nil {
		old = &bus.Context{}
	}
	text, err := json.MarshalIndent(&bus.Context{
		URL: c.Server, NKey: "machine.nk", InboxPrefix: bus.MachineInbox(c.Machine), Description: c.Machine + " of fleet " + c.Fleet,
		CA: cmp.Or(ca, old.CA), Cert: old.Cert, Key: old.Key, TLSFirst: old.TLSFirst, Domain: old.Domain,
	}, "", "  ")
	return append(files, joinFile{"nats.json", append(text, '\n'), 0o600}), public, err
}

// authorityFile validates the --ca file. A file with an absolute path, or one in --dir, is used in place so that renewals
// take effect. Any other file is copied.
func (c *joinCommand) authorityFile() (joinFile, error) {
	if c.CA == "" {
		return joinFile{}, nil
	}
	file := joinFile{name: c.CA}
	text, err := bounded.ReadFile(c.CA, bounded.Text)
	if !filepath.IsAbs(c.CA) && err == nil {
		file = joinFile{"nats-ca.pem", text, 0o644}
		if c.Server == "" {
			file.name = "ca.pem"
		}
	} else if beside, besideErr := bounded.ReadFile(filepath.Join(c.Dir, c.CA), bounded.Text); !filepath.IsAbs(c.CA) && besideErr == nil {
		text, err = beside, nil
	}
	if err != nil {
		return file, exitWith(exitUnreadable, fmt.Errorf("--ca: %w", err))
	}
	if !x509.NewCertPool().AppendCertsFromPEM(text) {
		return file, exitWith(exitInvalid, fmt.Errorf("--ca %s: it has no certificate in PEM format", c.CA))
	}
	return file, nil
}
