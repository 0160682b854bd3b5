package journal

import (
	"os"
	"slices"
	"time"

	"github.com/settle-cm/settle/providers/replace"
)

// SaveQuestions saves the health checks that `settle check` runs. Empty text removes the file.
func (j *Journal) SaveQuestions(text []byte) error { return j.store.saveEntry(questionsFile, text) }

// ReadQuestions returns the data saved by SaveQuestions. If it returns nil, `settle check` reports that an apply is needed
// first.
func (s Store) ReadQuestions() []byte { return s.readEntry(questionsFile) }

// ReadAllQuestions returns the data that all manifests saved with SaveQuestions, most recently applied first.
func (s Store) ReadAllQuestions() (texts [][]byte) {
	entries, _ := os.ReadDir(s.Dir) // the state directory may not exist yet
	applied := map[string]time.Time{}
	for _, entry := range entries {
		if info, err := os.Stat(locateIn(s.Dir, entry.Name(), journalFile)); err == nil {
			applied[entry.Name()] = info.ModTime()
		}
	}
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int { return applied[b.Name()].Compare(applied[a.Name()]) })
	for _, entry := range entries {
		if text, err := readFile(locateIn(s.Dir, entry.Name(), questionsFile)); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// SaveAnswers saves the results of `settle check`. It needs no lock, because applies never read the file.
func (s Store) SaveAnswers(text []byte) error {
	return replace.File(s.Locate(answersFile), text, 0o600)
}

// ReadAnswers returns the data saved by SaveAnswers. If it returns nil, every fault counts as new.
func (s Store) ReadAnswers() []byte { return s.readEntry(answersFile) }
