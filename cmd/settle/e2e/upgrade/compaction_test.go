//go:build linux

package upgrade

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// padding is the number of bytes that padJournals adds. settle 0.10 left such a journal as it was, and later versions compact it.
const padding = 200 << 10

// padJournals appends records without an effect to each journal, and returns the paths of the journals.
func (s site) padJournals() []string {
	s.Helper()
	const record = `{"kind":"settle","id":"exec#a resource that no manifest of the site declares"}`
	line := fmt.Sprintf("%08x %s\n", crc32.Checksum([]byte(record), crc32.MakeTable(crc32.Castagnoli)), record)
	paths, _ := filepath.Glob(filepath.Join(s.dir, "state", "*", "journal")) // the pattern is valid
	for _, path := range paths {
		text, err := os.ReadFile(path)
		text = append(text, strings.Repeat(line, padding/len(line)+1)...)
		if err := errors.Join(err, os.WriteFile(path, text, 0o600)); err != nil {
			s.Fatal(err)
		}
	}
	return paths
}

func (s site) wantCompacted(path string) {
	s.Helper()
	if info, err := os.Stat(path); err != nil || info.Size() >= padding {
		s.Errorf("%s is not compacted: %v", path, err)
	}
}

func TestCompactionKeepsWhatAReleaseStored(t *testing.T) {
	eachRelease(t, func(s site) {
		for _, path := range s.padJournals() {
			store := journal.Store{Dir: filepath.Join(s.dir, "state"), Identity: filepath.Base(filepath.Dir(path))}
			before, err := store.Read()
			if err != nil {
				s.Fatal(err)
			}
			j, err := store.Lock(s.Context(), 0, journal.Holder{Run: "converged"})
			if err != nil {
				s.Fatal(err)
			}
			if err := errors.Join(j.Finish(&model.Report{}, journal.KeepAsBefore), j.Close()); err != nil {
				s.Fatal(err)
			}
			s.wantCompacted(path)
			after, err := store.Read()
			if err != nil {
				s.Fatal(err)
			}
			runs := after.Runs()
			want := []any{before.Memory(), before.LastChange(), before.Runs()}
			got := []any{after.Memory(), after.LastChange(), runs[:len(runs)-1]}
			if diff := cmp.Diff(want, got, cmpopts.IgnoreUnexported(model.Memory{}), cmpopts.EquateEmpty()); diff != "" {
				s.Errorf("%s differs:\n%s", path, diff)
			}
		}
	})
}

func TestAnApplyThatCompactsChangesNothingElse(t *testing.T) {
	eachRelease(t, func(s site) {
		s.padJournals()
		before := s.changeTimes()
		for range 2 { // the second apply reads the compacted journal
			s.run(0, "settle apply --detailed-exitcode files.yaml")
			s.wantCompacted(filepath.Join(s.dir, "state", "files", "journal"))
		}
		if diff := cmp.Diff(before, s.changeTimes()); diff != "" {
			s.Errorf("entries were changed:\n%s", diff)
		}
	})
}
