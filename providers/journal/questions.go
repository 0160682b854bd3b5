package journal

import (
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/providers/replace"
)

const questionsFile, answersFile = "questions", "answers"

// SaveQuestions saves what settle check has to ask. An empty text removes the file.
func (j *Journal) SaveQuestions(text []byte) error { return j.saveChanged(questionsFile, text) }

// ReadQuestions returns the text of SaveQuestions, or nil.
func (s Store) ReadQuestions() []byte {
	text, _ := readFile(s.file(questionsFile)) // without it, settle check asks for an apply
	return text
}

// ReadAllQuestions returns the texts of SaveQuestions of all identities, that of the last apply first.
func (s Store) ReadAllQuestions() (texts [][]byte) {
	entries, _ := os.ReadDir(s.Dir) // without a state directory there are none
	applied := map[string]time.Time{}
	for _, entry := range entries {
		if info, err := os.Stat(filepath.Join(s.Dir, entry.Name(), "journal")); err == nil {
			applied[entry.Name()] = info.ModTime()
		}
	}
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int { return applied[b.Name()].Compare(applied[a.Name()]) })
	for _, entry := range entries {
		if text, err := readFile(filepath.Join(s.Dir, entry.Name(), questionsFile)); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// SaveAnswers saves what settle check has found. It needs no lock, because no apply reads the file.
func (s Store) SaveAnswers(text []byte) error {
	return replace.File(s.file(answersFile), text, 0o600)
}

// ReadAnswers returns the text of SaveAnswers, or nil.
func (s Store) ReadAnswers() []byte {
	text, _ := readFile(s.file(answersFile)) // without it, each fault counts as new
	return text
}
