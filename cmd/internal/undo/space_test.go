package undo_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

const megabyte = 1 << 20

// listNumbers returns the last digit of the number of each record.
func (m *machine) listNumbers() string {
	var numbers []string
	for _, log := range m.listRecords() {
		numbers = append(numbers, filepath.Base(filepath.Dir(log))[7:8])
	}
	return strings.Join(numbers, " ")
}

func TestWhichRecordsGoWhenTheDiskIsNearlyFull(t *testing.T) {
	timer := change{id: "exec#backup", lasting: "it is a command"}
	for _, c := range []struct {
		name    string
		free    int64 // beside three records of a megabyte
		isHeld  bool  // the first run was undone
		change  change
		want    string
		hasNote bool
	}{
		{name: "with as much free as the older records take, all stay", free: 4 * megabyte, change: motd, want: "1 2 3 4"},
		{name: "with less, the oldest goes", free: 2 * megabyte, change: motd, want: "2 3 4", hasNote: true},
		{name: "a run that has nothing to bring back displaces no newest record", change: timer, want: "2 3 4", hasNote: true},
		{name: "the record of a hold stays", isHeld: true, change: motd, want: "1 3 4", hasNote: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			for n, changes := range listEdits(3) {
				m.apply(changes...)
				if n == 0 && c.isHeld {
					m.undo(undo.Order{})
				}
			}
			for _, log := range m.listRecords() {
				m.must(os.WriteFile(log+"-copy", make([]byte, megabyte), 0o600))
			}
			m.readFree = func() int64 {
				copies, _ := filepath.Glob(filepath.Join(string(m.store()), "*", "log-copy"))
				return c.free + int64(3-len(copies))*(megabyte+megabyte/10)
			}
			m.apply(c.change)
			expect(t, "the records", m.listNumbers(), c.want)
			expect(t, "a note tells of it", strings.Contains(strings.Join(m.told, ""), "nearly full"), c.hasNote)
		})
	}
}

func TestTheNewestRecordStaysOnAFullDisk(t *testing.T) {
	m := newMachine(t)
	m.apply(schema)
	m.apply(conf)
	m.readFree = func() int64 { return 0 }
	m.apply(change{id: "exec#backup", lasting: "it is a command"})
	expect(t, "after a run with nothing to bring back", m.listNumbers(), "2 3")
	m.apply(change{id: "path#download", from: "old", to: "new", outcome: model.Stable})
	expect(t, "after a change that has not happened", m.listNumbers(), "2 3")
	m.apply(motd)
	expect(t, "after another change", m.listNumbers(), "4")
}

// After settle forget --undo, a killed undo is not continued, but a hold is kept.
func TestARecordAfterDropComesAfterTheHold(t *testing.T) {
	m := newMachine(t)
	m.apply(conf)
	m.apply(motd)
	m.undo(undo.Order{})
	count, _, err := m.store().Drop()
	m.must(err)
	expect(t, "the dropped records", count, 2)
	run := m.apply(schema)
	m.undo(undo.Order{})
	holds := m.readHolds()
	expect(t, "the run of the new hold", holds[1].Run, run)
	expect(t, "its record sorts last", holds[1].Record > holds[0].Record, true)
}

// A run links a file into its record, and is killed before it removes the file.
// A record has a large removed file as a hard link. An undo links the file back as it was at its removal.
// On Linux, a removed file above 64 KiB is linked into its record, which takes no space on the same file system.
func TestAFileThatWasNotRemovedLeavesItsRecord(t *testing.T) {
	for name, isChangedLater := range map[string]bool{"the record is closed": false, "a later step writes into it": true} {
		t.Run(name, func(t *testing.T) {
			m, path := newMachine(t), filepath.Join(t.TempDir(), "dump")
			m.must(os.WriteFile(path, []byte("former"), 0o600))
			dump := change{id: "path#" + path, from: "former", to: "new"}
			manifest, checked := declare("", []change{dump}), dump.check()
			checked.Action = model.ActionRemove
			checked.Reversal.Targets[0].Detail = "removed"
			recorder := m.newRecorder(m.nameRun(0), manifest)
			_, err := recorder.BeginStep(t.Context(), manifest, 0, &checked)
			m.must(err)
			nameCopy := func() string { return files.NameCopy(filepath.Dir(m.listRecords()[0]), path) }
			m.must(os.Link(path, nameCopy()))
			m.must(recorder.Close())
			if !isChangedLater {
				m.apply(motd)
				expect(t, "the record has the file", files.Exists(nameCopy()), false)
				return
			}
			m.apply(dump)
			m.must(os.WriteFile(path, []byte("new"), 0o600))
			kept, err := os.ReadFile(nameCopy())
			m.must(err)
			expect(t, "the copy", string(kept), "former")
		})
	}
}
