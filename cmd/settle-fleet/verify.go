package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signature"
	"github.com/settle-cm/settle/providers/bounded"
)

// verifyCommand checks a release offline in the same way as a machine. A pipeline can ask
// it before anything is published.
type verifyCommand struct {
	Release string `arg:"" help:"The file of the release. Its signatures are beside it, in a file with .sig appended to the name."`
	Bundle  string `arg:"" optional:"" help:"The bundle, to be compared with the release."`
	Signers string `default:"/etc/settle/allowed_signers" placeholder:"FILE" env:"SETTLE_FLEET_SIGNERS" help:"The allowed_signers file. Default: /etc/settle/allowed_signers."`
	Fleet   string `placeholder:"NAME" env:"SETTLE_FLEET" help:"The fleet that the release must be for. Default: any."`
}

func (c *verifyCommand) run(_ context.Context, a *app) error {
	text, err := bounded.ReadFile(c.Release, bounded.Data)
	if err != nil {
		return exitWith(exitUnreadable, fmt.Errorf("read release: %w", err))
	}
	armours, err := bounded.ReadFile(c.Release+".sig", bounded.Text)
	if err != nil {
		return exitWith(exitUnreadable, fmt.Errorf("read signatures: %w", err))
	}
	signers, err := readSigners(c.Signers)
	if err != nil {
		return err
	}
	signatures, err := signature.Split(armours)
	if err != nil {
		return exitWith(exitInvalid, err)
	}
	r, signer, err := verifyRelease(&release.Signed{Text: string(text), Signatures: signatures}, signers, c.Fleet)
	if err != nil {
		return exitWith(exitInvalid, err)
	}
	if err := c.verifyBundle(r); err != nil {
		return err
	}
	return a.printf("%s of fleet %s, signed by %s, %s, until %s\n", r, r.Fleet, signer, r.Digest, r.Expires.UTC().Format(time.RFC3339))
}

// verifyRelease checks the signature before anything in the text is believed, in the same
// order as a machine. Without signers it checks all but the signature.
func verifyRelease(signed *release.Signed, signers *signature.Signers, fleet string) (r *release.Release, signer string, err error) {
	text := []byte(signed.Text)
	if signers != nil {
		if signer, err = signers.Verify(text, signed.Signatures, release.Namespace, time.Now()); err != nil {
			return nil, "", fmt.Errorf("the release is not accepted: %w", err)
		}
	}
	if r, err = release.Parse(text); err != nil {
		return nil, "", err
	}
	if fleet == "" {
		fleet = r.Fleet
	}
	known := &release.Known{}
	return r, signer, known.Accept(r, fleet, r.Name, time.Now(), false)
}

// verifyBundle compares the bundle with the release and unpacks it for a try.
func (c *verifyCommand) verifyBundle(r *release.Release) error {
	if c.Bundle == "" {
		return nil
	}
	file, err := os.Open(c.Bundle)
	if err != nil {
		return exitWith(exitUnreadable, fmt.Errorf("read bundle: %w", err))
	}
	defer file.Close()
	hash := sha256.New()
	n, err := file.WriteTo(hash)
	if err != nil {
		return exitWith(exitUnreadable, fmt.Errorf("read bundle: %w", err))
	}
	if got := hex.EncodeToString(hash.Sum(nil)); got != r.Hex() || n != r.Size {
		return exitWith(exitInvalid, fmt.Errorf("the bundle has SHA-256 %s and %d bytes, not the signed %s and %d", got, n, r.Hex(), r.Size))
	}
	dir, err := os.MkdirTemp("", "settle-fleet-*")
	if err != nil {
		return exitWith(exitUnwritten, fmt.Errorf("unpack bundle: %w", err))
	}
	defer os.RemoveAll(dir)
	root, err := os.OpenRoot(dir)
	if err != nil {
		return exitWith(exitUnwritten, fmt.Errorf("unpack bundle: %w", err))
	}
	defer root.Close()
	if _, err := file.Seek(0, 0); err != nil {
		return exitWith(exitUnreadable, errors.New("read bundle: it cannot be read twice"))
	}
	return exitWith(exitInvalid, bundle.Unpack(file, root, "", bundle.DefaultLimits))
}
