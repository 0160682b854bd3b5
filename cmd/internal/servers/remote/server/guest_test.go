//go:build linux

package server

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func TestAcceptWithoutARequest(t *testing.T) {
	for _, tt := range []struct{ name, orders, wantSent, wantErr string }{
		{"the connection ends", "", "", ErrClosed.Error()},
		{"the order is no JSON", "hello", "", ErrClosed.Error()},
		{"heartbeats and signals are no orders", `{"beat":true}` + "\n" + `{"signal":2}`, "", ErrClosed.Error()},
		{"only facts are requested", `{"describe":true}`, `"os":"debian"`, "sent no request"},
		{"a login rejoins an unknown run", `{"rejoin":{"run":"r","state_dir":"s","identity":"shop"}}`, "cannot be read", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			link, sent := connect(tt.orders)
			gather := func() (map[string]any, error) { return map[string]any{"os": "debian"}, nil }
			g, err := Accept(t.Context(), link, gather, "boot")
			expect(t, "the guest", g, nil)
			expectText(t, err, tt.wantErr)
			expectText(t, sent(), tt.wantSent)
		})
	}
}

func TestHostIsDrainedUntilTheAfterHookSucceeds(t *testing.T) {
	const proceed, release = `{"proceed":true}` + "\n", `{"release":true}`
	for _, tt := range []struct {
		name, orders        string
		exitCode            int
		proceeds, isDrained bool
	}{
		{name: "both hooks succeed", orders: proceed + release, proceeds: true},
		{name: "the before hook gets no reply", isDrained: true},
		{name: "the after hook gets no reply", orders: proceed, proceeds: true, isDrained: true},
		{name: "the apply fails", orders: proceed + release, exitCode: exit.Failed, proceeds: true, isDrained: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			home, request := t.TempDir(), wire.Request{HasHooks: true, Site: wire.Site{Name: "shop"}}
			g, _ := accept(t, home, request, tt.orders)
			gate := g.NewBeforeHook(true)
			expect(t, "the first change proceeds", gate(t.Context()), tt.proceeds)
			expect(t, "the second change proceeds", gate(t.Context()), tt.proceeds)
			g.Finish(&model.Report{Mode: "apply", ExitCode: tt.exitCode})

			next, sent := accept(t, home, request, "")
			next.NewBeforeHook(true)
			expect(t, "the next run reports the pending hook", strings.Contains(sent(), "drained"), tt.isDrained)
			next.HasHooks = false
			expect(t, "a run without hooks waits", next.IsDrained() || next.NewBeforeHook(true) != nil, false)
		})
	}
}

func TestDecrypt(t *testing.T) {
	encrypt := func() (key, data string) {
		identity, err := age.GenerateX25519Identity()
		must(t, err)
		var out strings.Builder
		w, err := age.Encrypt(&out, identity.Recipient())
		must(t, err)
		_, err = io.WriteString(w, "own")
		must(t, errors.Join(err, w.Close()))
		return identity.String(), out.String()
	}
	key, forHost := encrypt()
	_, forOthers := encrypt()
	const vault, opens, refuses = "$ANSIBLE_VAULT;1.1;AES256\n00", `{"clear":{"text":"c2VudA=="}}`, `{"clear":{"error":"no"}}`
	for _, tt := range []struct{ name, data, orders, want, wantErr string }{
		{"the host has the key", forHost, opens, "own", ""},
		{"the controller has the key", forOthers, opens, "sent", ""},
		{"neither has the key", forOthers, refuses, "", "on your machine: no"},
		{"a vault file", vault, opens, "sent", ""},
		{"a vault file after a disconnect", vault, "", "", ErrClosed.Error()},
	} {
		t.Run(tt.name, func(t *testing.T) {
			home := t.TempDir()
			must(t, os.WriteFile(home+"/key", []byte(key), 0o600))
			t.Setenv(encrypted.IdentityVariable, home+"/key")
			g, _ := accept(t, home, wire.Request{}, tt.orders)
			for range 2 { // the controller replies only once
				text, err := g.decrypt("", []byte(tt.data))
				expect(t, "the plaintext", string(text), tt.want)
				expectText(t, err, tt.wantErr)
				expect(t, "locked", encrypted.IsLocked(err), tt.wantErr != "")
			}
		})
	}
}

func TestWatchReboot(t *testing.T) {
	for _, tt := range []struct {
		name, wantErr        string
		isComing, isCanceled bool
	}{
		{name: "the command fails", isCanceled: true},
		{name: "no reboot follows", isComing: true, isCanceled: true, wantErr: "has not rebooted"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			g, sent := accept(t, t.TempDir(), wire.Request{RebootTimeout: time.Nanosecond}, "")
			expectText(t, g.WatchReboot("exec#reboot")(t.Context(), tt.isComing), tt.wantErr)
			expect(t, "canceled", strings.Contains(sent(), `"reboot":{"id":""`), tt.isCanceled)
		})
	}
}

func TestMessages(t *testing.T) {
	two := make([]model.ResourceReport, 2)
	for _, tt := range []struct {
		name  string
		send  func(*Guest)
		text  string
		count int
	}{
		{"a report is split by resource", func(g *Guest) { g.Finish(&model.Report{Resources: two}) }, `{"resource":`, 2},
		{"an undo is split too", func(g *Guest) { g.Finish(&model.Report{Undo: &model.UndoReport{Resources: two}}) }, `"undo":true`, 2},
		{"long output is split", func(g *Guest) { g.Print(strings.Repeat("x", 1<<20)+"\nx\n", "") }, `"out":"x`, 2},
		{"masks are repeated before the report", func(g *Guest) {
			g.SendMasks([]string{"hunter22"})
			g.Finish(&model.Report{})
		}, "hunter22", 2},
		{"a plan reports the paths of the apply", func(g *Guest) {
			g.link.Rename("/copy", "/sites/shop")
			g.Print("/copy/a", "")
		}, "/sites/shop/a", 1},
	} {
		g, sent := accept(t, t.TempDir(), wire.Request{}, "")
		expect(t, "the refusal without a project", g.Enter(manifests.Inputs{}), nil)
		tt.send(g)
		expect(t, tt.name, strings.Count(sent(), tt.text), tt.count)
	}
}

func TestOnlyAStalledConnectionLosesLogLines(t *testing.T) {
	for name, pause := range map[string]time.Duration{"slow": stallTime / 2, "stalled": 2 * stallTime} {
		synctest.Test(t, func(t *testing.T) {
			const lines = 9000
			messages, out := io.Pipe()
			link, received := Open(strings.NewReader(""), out, nil), make(chan int)
			defer close(link.current.Load().lines)
			time.AfterFunc(pause, func() {
				text, _ := io.ReadAll(messages)
				received <- bytes.Count(text, []byte("progress"))
			})
			_, err := io.WriteString(link.Log(), strings.Repeat("progress\n", lines))
			link.Close()
			must(t, errors.Join(err, out.Close()))
			expect(t, name+": all lines arrive", <-received == lines, pause < stallTime)
		})
	}
}

func TestHasCommitIsNoAfterADisconnect(t *testing.T) {
	order, err := json.Marshal(wire.Order{Answer: &wire.Answer{HasCommit: model.Yes}})
	must(t, err)
	g, _ := accept(t, t.TempDir(), wire.Request{}, string(order))
	expect(t, "with a reply", g.HasCommit("abc"), model.Yes)
	expect(t, "after a disconnect", g.HasCommit("abc"), model.No)
}
