package undo_test

import (
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
)

// gates has a change in each layer of a lock-out, and the removal of a leaver.
var gates = []change{
	{id: "rule#ssh", from: "old", to: "new", isGate: true},
	{id: "path#/etc/ssh/sshd_config", from: "old", to: "new", isGate: true},
	{id: "path#/etc/sudoers", from: "old", to: "new", isGate: true},
	{id: "user#ann", from: "old", to: "new", isGate: true, account: "ann"},
	motd,
	{id: "user#ben", from: "old", isGate: true, account: "ben"},
}

const (
	benStays   = "user#ben stays: an automatic undo does not change the access of ben"
	loginStays = " stays: while an admin gets in, an automatic undo leaves sshd, PAM and sudo alone"
)

func layer(l undo.Layer) undo.Order {
	return undo.Order{IsAutomatic: true, Layer: l, Admins: []string{"ann"}}
}

func later(id string) string {
	return id + " stays: the undo of a lock-out ends as soon as an admin gets in; "
}

const accessStays = "user#ben stays: this run or a later run ended somebody's access, " +
	"so changes of access are rolled back only with --only"

var choicesWithAccess = []choice{
	{
		name: "a file of a removed account stays with the account", order: undo.Order{KeepsAccess: true},
		changes: []change{motd, {id: "path#notes", from: "of ben"}, {id: "user#ben", from: "1", isGate: true}},
		want:    "path#motd; path#notes stays: it needs an account that stays removed; " + accessStays,
	},
	{
		name: "a file of a closed account returns", order: undo.Order{KeepsAccess: true},
		changes: []change{{id: "path#notes", from: "of ben"}, {id: "user#ben", from: "1", to: "closed", isGate: true}},
		want:    "path#notes; " + accessStays,
	},
	{
		name: "after a lock-out the firewall goes back first, also a rule that is named ssh", changes: gates, order: layer(tested.LayerNetwork),
		want: "rule#ssh; " + later("path#/etc/ssh/sshd_config") + later("path#/etc/sudoers") + later("user#ann") + later("path#motd") + benStays,
	},
	{
		name: "then sshd and sudo", changes: gates, order: layer(tested.LayerLogin),
		want: "path#/etc/ssh/sshd_config; path#/etc/sudoers; rule#ssh; " + later("user#ann") + later("path#motd") + benStays,
	},
	{
		name: "then the accounts of the admins, without the leaver", changes: gates[3:], order: layer(tested.LayerAccounts),
		want: "user#ann; " + later("path#motd") + benStays,
	},
	{
		name: "a revoked key waits for the next layer", order: layer(tested.LayerAccounts), want: later("path#/.ssh/authorized_keys") + benStays,
		changes: []change{{id: "path#/.ssh/authorized_keys", from: "old", to: "new", isGate: true, account: "ann"}, gates[5]},
	},
	{
		name: "a file that refreshes the firewall belongs to it", order: layer(tested.LayerNetwork), want: "path#conf; refresh unit#nftables",
		changes: []change{conf, {id: "unit#nftables", subscribes: "path#conf", refreshes: true, isRefresh: true, isGate: true}},
	},
	{name: "then the rest, pinned or not", changes: []change{schema, migrate}, order: layer(tested.LayerRest), want: "path#schema; " + migrateStays},
	{
		name: "while an admin gets in, sshd and sudo stay", changes: gates[:3], order: undo.Order{IsAutomatic: true, KeepsLogin: true},
		want: "rule#ssh; path#/etc/ssh/sshd_config" + loginStays + "; path#/etc/sudoers" + loginStays,
	},
	{
		name: "an sshd that has failed goes back without sudo", changes: gates[1:3],
		order: undo.Order{IsAutomatic: true, KeepsLogin: true, HasServerFailed: true},
		want:  "path#/etc/ssh/sshd_config; path#/etc/sudoers" + loginStays,
	},
	{
		name: "a syntax error in sudoers goes back without sshd", changes: gates[1:3],
		order: undo.Order{IsAutomatic: true, KeepsLogin: true, Faulty: []string{"path#/etc/sudoers"}},
		want:  "path#/etc/sudoers; path#/etc/ssh/sshd_config" + loginStays,
	},
}
