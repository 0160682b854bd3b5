package journal

import (
	"os"
	"slices"
	"time"

	"github.com/settle-cm/settle/providers/replace"
)

// SaveQuestions saves what settle check has to ask. An empty text removes the file.
func (j *Journal) SaveQuestions(text []byte) error { return j.store.saveEntry(questionsFile, text) }

// ReadQuestions returns the text of SaveQuestions, or nil. Without it, settle check asks for an apply.
func (s Store) ReadQuestions() []byte { return s.readEntry(questionsFile) }

// ReadAllQuestions returns the texts of SaveQuestions of all identities, that of the last apply first.
func (s Store) ReadAllQuestions() (texts [][]byte) {
	entries, _ := os.ReadDir(s.Dir) // without a state directory there are none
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

// SaveAnswers saves what settle check has found. It needs no lock, because no apply reads the file.
func (s Store) SaveAnswers(text []byte) error {
	return replace.File(s.Locate(answersFile), text, 0o600)
}

// ReadAnswers returns the text of SaveAnswers, or nil. Without it, each fault counts as new.
func (s Store) ReadAnswers() []byte { return s.readEntry(answersFile) }
