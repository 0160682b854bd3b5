//go:build linux

package upgrade

import (
	"testing"
)

const (
	// enterTravels begins a command line for the project whose state is inside it.
	enterTravels = "cd travels && export SETTLE_STATE_DIR=.settle-state && "
	givePassword = "export SETTLE_VAR_password=correct-horse-battery && "
	// loseHome imitates a later CI job, which has the state but not the private directory.
	loseHome = "rm -r /mnt/home/state/settle-private && "
)

func TestAStateThatTravelsHasConverged(t *testing.T) {
	eachReleaseWith(t, "travels", func(s site) {
		s.run(0, enterTravels+givePassword+"settle apply --detailed-exitcode --var version=2")
		s.wantOutput("cat travels/log", "1\n2\n")
	})
}

func TestThePrivateDirectoryIsRead(t *testing.T) {
	eachReleaseWith(t, "travels", func(s site) {
		s.run(0, enterTravels+"settle check")
		s.run(0, enterTravels+"settle undo --yes")
		s.wantOutput("cd travels && cat app.conf old.conf undone", "version 1\nold\ncorrect-horse-battery\n")
	})
}

func TestABackupInThePrivateDirectoryIsRestored(t *testing.T) {
	eachReleaseWith(t, "travels", func(s site) {
		s.run(0, enterTravels+"settle restore last")
		s.wantOutput("cat travels/old.conf", "old\n")
	})
}

func TestAStateThatHasTravelledGetsItsSecretsFromVariables(t *testing.T) {
	eachReleaseWith(t, "travels", func(s site) {
		s.wantMention(1, enterTravels+loseHome+"settle check", "set SETTLE_VAR_password")
		s.run(0, enterTravels+givePassword+"settle check")
		s.run(0, enterTravels+givePassword+"settle undo --yes --force")
		s.wantOutput("cd travels && cat app.conf undone", "version 2\ncorrect-horse-battery\n")
	})
}
