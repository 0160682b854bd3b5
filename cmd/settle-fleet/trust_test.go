//go:build unix

package main

import (
	"context"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
)

func TestForgedRolloutIsNotSignedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	operator := w.operatorConn()
	stored, revision, err := operator.Rollout(t.Context(), "web")
	if err == nil {
		stored.Text = strings.Replace(stored.Text, `"done"`, `"running"`, 1)
		_, err = operator.PutRollout(t.Context(), "web", stored, revision)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"rollout pause web", "rollout abort web", "rollout resume web"} {
		if out, code := w.try(append(strings.Fields(command), "--sign", "key")...); code != exitInvalid || !strings.Contains(out, "it is not trusted") {
			t.Errorf("%s exits %d\n%s", command, code, out)
		}
	}
	w.ok("open", "web@1", "--sign", "key", "--signers", "allowed_signers")
	w.round("web1")
}

// withholding is a source that has rollouts and no releases.
type withholding struct{ source.Source }

func (withholding) Release(context.Context, string, int64) (*release.Signed, error) { return nil, nil }

func TestWithheldReleaseAllowsNoDowngrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.round("web1")
	w.ok("publish", "site", "--name", "web", "--sign", "key")
	w.ok("open", "web@2", "--sign", "key")
	w.round("web1")
	w.writeRollout(release.OpenAll("demo", "web", 1, 0, numberAfter(0)))
	var said output
	machine := w.agent("web1", &said)
	defer machine.Conn.Close()
	machine.Sources["nats"] = withholding{machine.Sources["nats"]}
	if code := machine.Round(t.Context()); code != exitInvalid || !strings.Contains(said.String(), "web@1 is older than web@2") {
		t.Errorf("the round exits %d\n%s", code, &said)
	}
}
