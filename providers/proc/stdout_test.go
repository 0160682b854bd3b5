//go:build linux || darwin

package proc

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// collectStreams makes c write its standard output and its RawOutput to the two buffers.
func collectStreams(c *model.Command, hasStderr bool) (stdout, raw *bytes.Buffer) {
	stdout, raw = &bytes.Buffer{}, &bytes.Buffer{}
	c.RawOutput = func(chunk []byte, _ bool) { raw.Write(chunk) }
	c.Stdout = &model.StdoutStream{HasStderr: hasStderr, Write: func(chunk []byte, _ bool) bool {
		stdout.Write(chunk)
		return true
	}}
	return stdout, raw
}

func TestStdoutIsSeparateAndRedacted(t *testing.T) {
	c := sh(`printf 'a\377\r hun'; echo log hunter2 >&2; printf 'ter2 h'`)
	redactor, _ := secret.New([]string{"hunter2"})
	c.Redact = redactor.Stream
	var lines []string
	c.Output = func(line []byte) { lines = append(lines, string(line)) }
	stdout, stderr := collectStreams(&c, false)
	exit, err := Run(t.Context(), c)
	if err != nil || stdout.String() != "a\xff\r *** h" || stderr.String() != "log ***\n" {
		t.Errorf("stdout %q, stderr %q, error %v", stdout, stderr, err)
	}
	if strings.Count(exit.Output, "***") != 2 || !slices.Equal(lines, []string{"log ***", " *** h"}) {
		t.Errorf("output %q, lines %q", exit.Output, lines)
	}
}

func TestStdoutLosesNothing(t *testing.T) {
	c := sh(`head -c 3000000 /dev/zero >&2 & cat; wait`)
	c.Stdin = bytes.Repeat([]byte("0123456789\x00\xff"), 300_000)
	stdout, stderr := collectStreams(&c, false)
	if _, err := Run(t.Context(), c); err != nil || !bytes.Equal(stdout.Bytes(), c.Stdin) || stderr.Len() != 3_000_000 {
		t.Errorf("stdout has %d bytes, stderr %d, error %v", stdout.Len(), stderr.Len(), err)
	}
}

func TestStdoutWithStderrKeepsTheOrder(t *testing.T) {
	c := sh(`echo 1; echo 2 >&2; echo 3`)
	stdout, raw := collectStreams(&c, true)
	if exit, err := Run(t.Context(), c); err != nil || stdout.String() != "1\n2\n3\n" || raw.Len() > 0 || exit.Output != stdout.String() {
		t.Errorf("stdout %q, raw %q, output %q, error %v", stdout, raw, exit.Output, err)
	}
}

func TestStdoutArrivesWhileTheCommandRuns(t *testing.T) {
	seen := filepath.Join(t.TempDir(), "seen")
	c := sh(`printf .; until test -e %s; do sleep 0.01; done`, seen)
	c.Timeout = time.Minute
	c.Stdout = &model.StdoutStream{Write: func([]byte, bool) bool { return os.WriteFile(seen, nil, 0o600) == nil }}
	if _, err := Run(t.Context(), c); err != nil {
		t.Error(err)
	}
}

func TestUnwantedStdoutIsClosed(t *testing.T) {
	for _, hasStderr := range []bool{false, true} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		c := sh(`exec yes`)
		c.Stdout = &model.StdoutStream{HasStderr: hasStderr, Write: func([]byte, bool) bool { return false }}
		if exit, err := Run(ctx, c); err != nil || exit.Signal != "SIGPIPE" {
			t.Errorf("with stderr %v: %v, error %v", hasStderr, exit, err)
		}
		cancel()
	}
}

// The listener is slower than backgroundGrace, as a pager is, and has both buffers when the command exits.
func TestSlowListenerIsNoBackgroundProcess(t *testing.T) {
	t.Parallel()
	seen := filepath.Join(t.TempDir(), "seen")
	c := sh(`echo 1; until test -e %s; do sleep 0.01; done; head -c 65537 /dev/zero`, seen)
	pauses := []time.Duration{backgroundGrace * 3 / 2, backgroundGrace / 10}
	c.Stdout = &model.StdoutStream{HasStderr: true, Write: func([]byte, bool) bool {
		err := os.WriteFile(seen, nil, 0o600)
		if len(pauses) > 0 {
			<-time.After(pauses[0])
			pauses = pauses[1:]
		}
		return err == nil
	}}
	if exit, err := Run(t.Context(), c); err != nil || len(exit.Warnings) > 0 {
		t.Errorf("warnings %q, error %v", exit.Warnings, err)
	}
}
