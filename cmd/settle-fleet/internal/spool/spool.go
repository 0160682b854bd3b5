// Package spool decides which runs of settle's journal a machine still has to
// tell. The journal is the spool: whatever the broker loses is read from there
// again. It does no IO.
package spool

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Keep is how many runs settle's journal keeps for an agent. When the network is down for
// more runs than that, the oldest reports are lost to the fleet, and that is said.
const Keep = 500

// Cloned ends a note about a message that this instance has sent and does not remember.
const Cloned = "the state was restored or cloned; on a clone, remove the state directory of settle-fleet"

// Told is the memory of a machine: the last run that was acknowledged, and its
// sequence in the stream: 0 when the stream has dropped it for its age.
type Told struct {
	Run      string `json:"run"`
	Sequence uint64 `json:"sequence"`
}

// Last is the last message on a machine's own subject.
type Last struct {
	Sequence uint64
	Run      string
	Instance string
}

// Run is a run of the journal.
type Run struct {
	ID      string
	Started time.Time
}

// Machine is who tells.
type Machine struct {
	Instance string
	Adopted  []string // earlier instances, which this one replaces
}

// Decision says which runs are to be told, and with which expected sequence.
type Decision struct {
	Told     Told   // what to remember before anything is sent
	Send     []Run  // in this order, the first with Told.Sequence expected
	Conflict string // the instance of another machine that tells under this name
	Lost     bool   // the broker seems to have lost acknowledged messages
	Note     string // for the log and the status; empty when all is as expected
}

// Decide compares the memory of a machine, the broker's last message, and the
// journal, oldest run first. Acknowledged runs older than oldest are not sent again.
func Decide(told Told, last *Last, me Machine, journal []Run, oldest time.Time) Decision {
	if last == nil && told.Sequence == 0 { // as remembered
		return Decision{Told: told, Send: journal[index(journal, told.Run)+1:]}
	}
	if last == nil {
		return decideEmpty(told, journal, oldest)
	}
	if last.Instance != me.Instance && !slices.Contains(me.Adopted, last.Instance) {
		return Decision{Told: told, Conflict: last.Instance}
	}
	at, remembered := index(journal, last.Run), index(journal, told.Run)
	next := Told{Run: last.Run, Sequence: last.Sequence}
	switch {
	case last.Instance != me.Instance:
		return Decision{Told: Told{told.Run, last.Sequence}, Send: journal[remembered+1:]}
	case last.Run == told.Run && remembered < 0 && len(journal) >= Keep:
		return Decision{Told: next, Send: journal, Note: fmt.Sprintf("the journal is full: reports between run %s and run %s were dropped before they could be sent", told.Run, journal[0].ID)}
	case last.Run == told.Run:
		return Decision{Told: next, Send: journal[remembered+1:]}
	case at >= 0 && at < remembered:
		return Decision{Told: next, Send: journal[at+1:], Lost: true, Note: fmt.Sprintf("the server has lost reports after run %s: they are sent again", last.Run)}
	case at >= 0:
		return Decision{Told: next, Send: journal[at+1:]} // the acknowledgement did not arrive
	case last.Sequence < told.Sequence:
		return Decision{Told: next, Send: journal, Lost: true, Note: "the server has lost reports: those in the journal are sent again"}
	}
	return Decision{
		Told: Told{told.Run, last.Sequence}, Send: journal[remembered+1:],
		Note: fmt.Sprintf("run %s was reported by this instance but is not in the journal: %s", last.Run, Cloned),
	}
}

// decideEmpty is for a subject whose messages are gone: they were too old, or the stream was lost.
func decideEmpty(told Told, journal []Run, oldest time.Time) Decision {
	d := Decision{}
	acknowledged := index(journal, told.Run)
	for i, run := range journal {
		// Only acknowledged runs can have become too old for the stream. Others are sent
		// whatever their time is: the clock may have been a year off.
		if i > acknowledged || !run.Started.Before(oldest) {
			d.Send = append(d.Send, run)
			d.Lost = d.Lost || told.Run != "" && (i <= acknowledged || acknowledged < 0)
		} else if len(d.Send) == 0 {
			d.Told.Run = run.ID // else the next round would take it for a run that was never sent
		}
	}
	if d.Lost {
		d.Note = "the server has no reports of this machine any more: those in the journal are sent again"
	}
	return d
}

// SkipMarked returns a whole journal without the runs that were told before the machine left it
// for another one. If the broker's last run is in this journal, or it has none, Decide needs all.
func SkipMarked(journal []Run, last *Last, marks []string) []Run {
	if last != nil && index(journal, last.Run) < 0 {
		for _, mark := range marks {
			journal = journal[index(journal, mark)+1:]
		}
	}
	return journal
}

// MessageID returns the identity of a run on the bus.
func MessageID(machine, name, run string) string { return machine + "/" + name + "/" + run }

// RunOf returns the run of a message identity.
func RunOf(id string) string { return id[strings.LastIndexByte(id, '/')+1:] }

func index(journal []Run, id string) int {
	return slices.IndexFunc(journal, func(run Run) bool { return run.ID == id })
}
