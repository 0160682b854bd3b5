package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signature"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signing"
	"github.com/settle-cm/settle/providers/bounded"
)

// signFlags belong to the commands that sign a text.
type signFlags struct {
	Sign    []string `required:"" sep:"none" placeholder:"KEY" help:"The SSH key to sign with, as for ssh-keygen -Y sign. Repeatable, to replace a key."`
	Signers string   `placeholder:"FILE" env:"SETTLE_FLEET_SIGNERS" help:"An allowed_signers file. settle-fleet publishes nothing that machines with this file would refuse."`
}

// signFlagsOptional are the same flags for a command that can do without a key.
type signFlagsOptional struct {
	Sign    []string `sep:"none" placeholder:"KEY" help:"The SSH key to sign with, as for ssh-keygen -Y sign. Repeatable. Needed unless --plan."`
	Signers string   `placeholder:"FILE" env:"SETTLE_FLEET_SIGNERS" help:"An allowed_signers file. settle-fleet publishes nothing that machines with this file would refuse."`
}

// sign signs a text with every key, and checks that machines will accept it.
func (f *signFlags) sign(ctx context.Context, namespace string, text []byte) (*release.Signed, error) {
	signed := &release.Signed{Text: string(text)}
	for _, key := range f.Sign {
		armour, err := signing.Sign(ctx, key, namespace, text)
		if err != nil {
			return nil, exitWith(exitUnreadable, err)
		}
		signed.Signatures = append(signed.Signatures, armour)
	}
	if f.Signers == "" { // at least the kind of key can be checked
		if _, err := signature.SignersOf(text, signed.Signatures, namespace).Verify(text, signed.Signatures, namespace, time.Now()); err != nil {
			return nil, exitWith(exitInvalid, fmt.Errorf("every machine would refuse the signature: %w; create a key with ssh-keygen -t ed25519", err))
		}
		return signed, nil
	}
	signers, err := readSigners(f.Signers)
	if err == nil {
		_, err = signers.Verify(text, signed.Signatures, namespace, time.Now())
	}
	return signed, exitWith(exitInvalid, err)
}

// errUntrusted is the error of a stored text that no trusted key has signed.
var errUntrusted = errors.New("it is not trusted")

// verifyStored checks a text from the server or directory before a part of it is signed again.
// Otherwise anyone who can write there could get a signature. subject names the text.
func (f *signFlags) verifyStored(ctx context.Context, subject, namespace string, stored *release.Signed) error {
	signers, err := f.findTrusted(ctx)
	if err != nil {
		return err
	}
	if _, err := signers.Verify([]byte(stored.Text), stored.Signatures, namespace, time.Now()); err != nil {
		return exitWith(exitInvalid, fmt.Errorf("verify %s: %w: %w; --signers names the keys of other operators", subject, errUntrusted, err))
	}
	return nil
}

// findTrusted returns the keys of --signers, or else those of --sign. Their public halves come
// from a signature, because settle-fleet never reads a key file.
func (f *signFlags) findTrusted(ctx context.Context) (*signature.Signers, error) {
	if f.Signers != "" {
		return readSigners(f.Signers)
	}
	const namespace = "settle-key@v1" // no machine accepts it
	signed, err := f.sign(ctx, namespace, nil)
	if err != nil {
		return nil, err
	}
	return signature.SignersOf(nil, signed.Signatures, namespace), nil
}

// warnUnchecked says that machines may refuse what this command reports as done.
func warnUnchecked(a *app) {
	a.log.Warn("the signature was not checked, and machines may refuse it: name their allowed_signers file with --signers or SETTLE_FLEET_SIGNERS")
}

// readSigners reads an allowed_signers file. Every broken line is reported: a machine with
// such a file accepts nothing.
func readSigners(path string) (*signature.Signers, error) {
	text, err := bounded.ReadFile(path, bounded.Text)
	if err != nil {
		return nil, exitWith(exitUnreadable, fmt.Errorf("read allowed signers: %w", err))
	}
	signers, err := signature.ParseSigners(text)
	if err != nil {
		return nil, exitWith(exitInvalid, fmt.Errorf("read allowed signers %s: %w", path, err))
	}
	return signers, nil
}
