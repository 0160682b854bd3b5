// Package release holds the two signed texts of a fleet, the release and the
// rollout, and the rules by which a machine accepts one. It does no IO.
package release

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MaxVersion is the highest version of a release. Many programs that read JSON round larger numbers.
const MaxVersion = 1<<53 - 1

// Release is a signed statement: this version of this name is this bundle.
type Release struct {
	Schema      string    `json:"schema"`
	Fleet       string    `json:"fleet"`
	Name        string    `json:"name"`
	Version     int64     `json:"version"`
	Digest      string    `json:"digest"` // sha256: and 64 hex digits
	Size        int64     `json:"size"`   // bytes of the bundle
	Created     time.Time `json:"created"`
	Expires     time.Time `json:"expires"`
	MayRevertTo int64     `json:"may_revert_to,omitempty"`
	Notes       string    `json:"notes,omitempty"`
	Settle      string    `json:"settle,omitempty"` // ">=1.2.3": the oldest settle that can apply it
}

var (
	nameForm    = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)
	machineForm = regexp.MustCompile(`^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*$`)
	digestForm  = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)
)

// CheckName refuses what cannot be the name of a fleet or of a release.
func CheckName(what, name string) error {
	if !nameForm.MatchString(name) {
		return fmt.Errorf("%s %q: use up to 64 letters, digits, - and _", what, name)
	}
	return nil
}

// CheckMachine refuses what cannot be the name of a machine.
func CheckMachine(name string) error {
	if len(name) > 253 || !machineForm.MatchString(name) {
		return fmt.Errorf("machine %q: use letters, digits, - and _, with single dots between them", name)
	}
	return nil
}

// String returns NAME@VERSION.
func (r *Release) String() string { return fmt.Sprintf("%s@%d", r.Name, r.Version) }

// Hex returns the digest of the bundle without its prefix.
func (r *Release) Hex() string { return strings.TrimPrefix(r.Digest, "sha256:") }

// Expired reports whether the release must not be taken up any more at now.
func (r *Release) Expired(now time.Time) bool { return !now.Before(r.Expires) }

// Encode returns the text that is signed.
func (r *Release) Encode() []byte { return encode(r) }

// Parse reads the text of a release and checks its form.
func Parse(text []byte) (*Release, error) {
	var r Release
	if err := decode(text, &r, Schema); err != nil {
		return nil, fmt.Errorf("read release: %w", err)
	}
	if err := r.check(); err != nil {
		return nil, fmt.Errorf("read release: %w", err)
	}
	return &r, nil
}

func (r *Release) check() error {
	if err := cmp.Or(CheckName("fleet", r.Fleet), CheckName("name", r.Name), CheckMinimum(r.Settle)); err != nil {
		return err
	}
	switch {
	case r.Version < 1 || r.Version > MaxVersion:
		return fmt.Errorf("version %d: use 1 to %d", r.Version, MaxVersion)
	case !digestForm.MatchString(r.Digest):
		return fmt.Errorf("digest %q is not sha256: and 64 hex digits", r.Digest)
	case r.Size < 1:
		return fmt.Errorf("size %d is not a number of bytes", r.Size)
	case r.Expires.IsZero():
		return errors.New("it does not say when it expires")
	case r.MayRevertTo < 0 || r.MayRevertTo >= r.Version:
		return fmt.Errorf("may_revert_to %d is not an older version", r.MayRevertTo)
	}
	return nil
}

// CheckMinimum refuses what cannot be the key settle of a release. An empty text allows every settle.
func CheckMinimum(text string) error {
	number, ok := strings.CutPrefix(text, ">=")
	if _, err := parseVersion(number); text != "" && (!ok || err != nil) {
		return fmt.Errorf("settle %q: write a minimum such as >=0.3", text)
	}
	return nil
}

// MinimumSettle is the oldest settle that the fleet supports. An older settle applies a manifest by other rules.
const MinimumSettle = ">=0.12"

// NeededSettle returns r.Settle, or MinimumSettle if that is higher.
func (r *Release) NeededSettle() string {
	if SatisfiesSettle(strings.TrimPrefix(r.Settle, ">="), MinimumSettle) {
		return r.Settle
	}
	return MinimumSettle
}

// SatisfiesSettle reports whether a version of settle is at least a minimum such as >=0.3. What
// follows the numbers of the version, such as -rc1, does not count.
func SatisfiesSettle(version, minimum string) bool {
	number, _, _ := strings.Cut(version, "-")
	have, err := parseVersion(number)
	least, _ := parseVersion(strings.TrimPrefix(minimum, ">=")) // its form was checked
	return err == nil && slices.Compare(have[:], least[:]) >= 0
}

func parseVersion(text string) (version [3]int, err error) {
	parts := strings.Split(text, ".")
	if len(parts) > 3 {
		return version, errors.New("more than three numbers")
	}
	for i, part := range parts {
		n, err := strconv.ParseUint(part, 10, 31)
		if err != nil {
			return version, err
		}
		version[i] = int(n)
	}
	return version, nil
}
