//go:build linux

package server

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/model"
)

func TestConfirmLogin(t *testing.T) {
	risky := lockout.LoginQuery{MayClose: true}
	final := lockout.LoginQuery{IsUndone: true, IsFinal: true}
	for _, tt := range []struct {
		name, orders                string
		query                       lockout.LoginQuery
		wantErr, wantNote, wantUser string
		hasTimedOut                 bool // an earlier wait
	}{
		{name: "the login works", query: risky, orders: `{"verdict":{"note":"slow"}}`, wantNote: "slow"},
		{name: "the login fails", query: risky, orders: `{"verdict":{"error":"denied"}}`, wantErr: "denied"},
		{
			name:  "the next login works",
			query: risky, orders: `{"verdict":{"moved":true,"user":"ana"}}`, wantUser: "ana",
		},
		{name: "no reply after a risky change", query: risky, wantErr: "no new login came within 2m0s"},
		{name: "no reply after a harmless change", wantNote: "which is not undone"},
		{name: "no reply after an undo", query: lockout.LoginQuery{IsUndone: true}, wantErr: "within 30s"},
		{name: "the first wait after a complete undo", query: final, wantErr: "within 30s"},
		{name: "no second wait after a complete undo", hasTimedOut: true, query: final, wantErr: lockout.ErrNotAsked.Error()},
		{name: "a second wait after a partial undo", hasTimedOut: true, query: lockout.LoginQuery{IsUndone: true}, wantErr: "within 30s"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g, sent := accept(t, t.TempDir(), wire.Request{Beat: wire.DefaultBeat}, tt.orders)
				defer sent()
				l := g.Login()
				if tt.hasTimedOut {
					expectText(t, l.Confirm(t.Context(), risky), "within 2m0s")
				}
				expectText(t, l.Confirm(t.Context(), tt.query), tt.wantErr)
				expectText(t, strings.Join(l.notes, "\n"), tt.wantNote)
				expect(t, "the next user", l.NextUser(), tt.wantUser)
				expect(t, "the run broke the login", l.isLost, tt.hasTimedOut || tt.query.MayClose && tt.wantErr != "")
			})
		})
	}
}

func TestTryNextLogin(t *testing.T) {
	for _, tt := range []struct{ name, orders, want string }{
		{"the next login works", `{"verdict":{"moved":true,"user":"ana"}}`, "ana"},
		{"the next login fails", `{"verdict":{"error":"denied"}}`, ""},
		{"no reply", "", ""},
	} {
		g, _ := accept(t, t.TempDir(), wire.Request{}, tt.orders)
		expect(t, tt.name, g.Login().TryNext(t.Context()), tt.want)
	}
}

func TestNewLoginRejoinsARun(t *testing.T) {
	for name, run := range map[string]string{"short path": "r", "path too long for a socket": strings.Repeat("r", 110)} {
		t.Run(name, func(t *testing.T) {
			g, _ := accept(t, t.TempDir(), wire.Request{}, "")
			must(t, g.Login().Prove(t.Context(), lockout.LoginQuery{Run: run}))
			order, err := json.Marshal(wire.Order{Rejoin: &wire.Watched{Run: run, StateDir: t.TempDir()}})
			must(t, err)
			link, _ := connect(string(order) + "\n" + `{"verdict":{}}`)
			_, err = Accept(t.Context(), link, nil, "boot")
			must(t, err)
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			must(t, g.Login().Confirm(ctx, lockout.LoginQuery{MayClose: true}))
			g.Finish(&model.Report{})
			expect(t, "the run's directory exists", exists(placePrefix+run), false)
		})
	}
}

func TestInterruptedRunKeepsItsRollbackTimer(t *testing.T) {
	for _, tt := range []struct {
		name, orders string
		reports      bool
	}{
		{"the host shuts down", "", false},
		{"the user presses Ctrl-C", `{"signal":2}`, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			g, _ := accept(t, t.TempDir(), wire.Request{}, tt.orders)
			l := g.Login()
			must(t, l.Prove(t.Context(), lockout.LoginQuery{Run: "r"}))
			l.isArmed = true // Guard needs root and systemd
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			expectText(t, l.Confirm(ctx, lockout.LoginQuery{MayClose: true}), "canceled")
			var report model.Report
			expect(t, "the report is sent", l.finish(&report, true), tt.reports)
			expect(t, "a note announces the rollback", len(report.Warnings) > 0, tt.reports)
			if !exists("login-r/deadline") {
				t.Fatal("the run has left no deadline")
			}
			must(t, EnforceDeadline("login-r"))
			expect(t, "the timer waits for the deadline", exists("login-r/deadline"), true)

			must(t, os.Rename("login-r", "sites"))
			expectText(t, EnforceDeadline("sites"), "not the directory of a run")
		})
	}
}

func TestSweepPlaces(t *testing.T) {
	home := t.TempDir()
	writeTree(t, home, "login-killed/socket= login-unconfirmed/socket= login-unconfirmed/deadline={}")
	listener, err := placeOf(home, "running").listen()
	must(t, err)
	defer listener.Close()
	sweepPlaces(home)
	for run, stays := range map[string]bool{"killed": false, "unconfirmed": true, "running": true} {
		expect(t, run, exists(string(placeOf(home, run))), stays)
	}
}
