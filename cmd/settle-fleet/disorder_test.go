//go:build unix

package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

var faults = flag.Int("faults", 8, "how many rounds an agent does over a bad network")

// The network loses, delays and cuts what passes, also acknowledgements of reports that the
// server has stored: in the end each run is in the stream once.
func TestReportsOverABadNetwork(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "alpha")
	between := newProxy(t, w.port)
	w.write("alpha/nats.json", strings.Replace(w.read("alpha/nats.json"), fmt.Sprint(w.port), fmt.Sprint(between.port), 1))
	seed := uint64(time.Now().UnixNano())
	random := rand.New(rand.NewPCG(seed, 0))
	t.Logf("seed %d", seed)
	for n := range *faults {
		at, fault := int64(5+random.IntN(40)), n%4
		between.set(func(piece int64, toServer bool) (bool, error) {
			if piece < at || piece > at+1 {
				return false, nil
			}
			switch fault {
			case 0:
				return !toServer, nil // lose an answer
			case 1:
				return toServer, nil
			case 2:
				return false, errors.New("the connection is cut")
			}
			time.Sleep(100 * time.Millisecond) // the fault itself: a slow network
			return false, nil
		})
		w.sh("rm -f alpha/page")
		if out, code := w.try("agent", "--once", "--config", "alpha/fleet.yaml"); code != 0 && !strings.Contains(out, "cannot check for a new release") {
			t.Errorf("with fault %d at message %d it exits %d\n%s", fault, at, code, out)
		}
	}
	between.set(func(int64, bool) (bool, error) { return false, nil })
	w.round("alpha")
	if told, journal := w.toldRuns("alpha"), w.journalRuns("alpha"); !slices.Equal(told, journal) {
		t.Errorf("told %d runs: %v\njournal %d: %v", len(told), told, len(journal), journal)
	}
}

// A clock that is a year off matters to the expiry of a release, and to the times of a key in
// allowed_signers. Nothing else looks at it.
func TestAClockThatIsAYearOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "alpha")
	signers := w.read("allowed_signers")
	// round does a round with a clock that is so many years ahead, and compares what it says.
	round := func(years, want int, says string) {
		t.Helper()
		var said output
		built := w.agent("alpha", &said)
		defer built.Conn.Close()
		built.Now = func() time.Time { return time.Now().AddDate(years, 0, 0) }
		if code := built.Round(t.Context()); code != want || !strings.Contains(said.String(), says) {
			t.Errorf("%d years ahead a round exits %d\n%s", years, code, &said)
		}
		if got := w.ok("machines"); !strings.Contains(got, "\n1 machine, 0 silent\n") {
			t.Errorf("%d years ahead\n%s", years, got)
		}
	}
	allow := func(options string) {
		w.write("alpha/allowed_signers", strings.Replace(signers, " ssh-", " "+options+" ssh-", 1))
	}
	round(1, exitInvalid, `refused name=web err="web@1 expired at `)
	allow(time.Now().AddDate(0, 0, -2).Format(`valid-after="20060102"`))
	round(-1, exitInvalid, `refused name=web err="the rollout is not accepted: the key of me@example.com is not valid before `)
	allow(time.Now().AddDate(0, 0, 2).Format(`valid-before="20060102"`))
	round(1, exitInvalid, `refused name=web err="the rollout is not accepted: the key of me@example.com is not valid after `)
	w.write("alpha/allowed_signers", signers)
	round(-1, 0, "accepted release=web@1")
	round(1, 0, "applied release=web@1 state=ok") // in force it stays, whatever the clock says
	if got := w.ok("machines"); !strings.Contains(got, "alpha   web@1   ok   stale: the release has expired") {
		t.Errorf("machines\n%s", got)
	}
	if told, journal := w.toldRuns("alpha"), w.journalRuns("alpha"); len(told) != 1 || !slices.Equal(told, journal) {
		t.Errorf("told %v of %v", told, journal)
	}
}

// A bundle that was signed and yet leads out of its directory is refused as a whole.
func TestASignedBundleThatLeadsOutIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "alpha")
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	for _, name := range []string{"settle.yaml", "../../../../outside"} {
		if err := archive.WriteHeader(&tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o644}); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(archive.Close(), compressed.Close()); err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(packed.Bytes())
	r := &release.Release{
		Schema: release.Schema, Fleet: "demo", Name: "web", Version: 2, Digest: "sha256:" + hex.EncodeToString(sum[:]), Size: int64(packed.Len()),
		Created: time.Now().UTC(), Expires: time.Now().AddDate(1, 0, 0).UTC(),
	}
	signed, err := (&signFlags{Sign: []string{w.path("key")}}).sign(t.Context(), release.Namespace, r.Encode())
	if err == nil {
		err = w.operatorConn().PutRelease(t.Context(), r, signed, packed.Bytes())
	}
	if err != nil {
		t.Fatal(err)
	}
	w.ok("open", "web@2", "--sign", "key")
	out, code := w.try("agent", "--once", "--config", "alpha/fleet.yaml")
	if code != exitInvalid || !strings.Contains(out, `refused name=web err="unpack bundle: ../../../../outside: the name leads out of the bundle"`) {
		t.Errorf("exits %d\n%s", code, out)
	}
}
