package manual

import (
	"slices"
	"strings"
)

// term is a search word. It matches the forms of the word and of its synonyms.
type term struct {
	stem     string
	synonyms []string // stems
}

// stopWords are the words of a question that say nothing about its subject.
var stopWords = strings.Fields("a an and are as at be by can do does for from how i in is it me my of on or settle that the to what where which why with")

// synonyms lists words that users of other tools type for the same subject. A word also matches the others of its row.
var synonyms = []string{
	"undo rollback revert", "remove delete uninstall", "hide redact mask", "refresh handler notify", "argument parameter",
	"environment env", "directory folder", "parallel concurrent", "loop for_each", "condition when", "host server machine",
	"schedule cron timer", "plan preview", "symlink link", "permission mode", "cleanup teardown",
	"dependency require", "configuration config", "certificate tls https", "postgres postgresql", "jump bastion",
	"password secret", "failure error", "user account", "held hold", "variable var", "split include", "rotate rekey",
	"confirm prompt", "decrypt encrypt", "create add", "skip exclude", "log output", "rename move", "migrate convert import",
	"firewall ufw", "update upgrade", "download fetch", "unpack extract", "cancel interrupt", "shell bash", "sudo become",
	"verbose debug", "pattern glob wildcard", "rebuild rerun", "cwd chdir", "gather fact", "batch serial", "notification alert",
	"retry tries",
}

// suffixes make another form of the same word.
var suffixes = []string{"ations", "ation", "ures", "ure", "ments", "ment", "ions", "ion", "ies", "ied", "ing", "als", "al", "ed", "es", "s", "e", "y"}

// parseTerms returns the terms of a query. It drops the stop words, unless the query has no other word.
func parseTerms(query string) (terms []term) {
	var words []string
	for word := range strings.FieldsSeq(strings.ToLower(query)) {
		if word = strings.TrimRight(strings.TrimLeft(word, "(\"'`"), ".,;:!?)\"'`"); word != "" { // .env keeps its dot
			words = append(words, word)
		}
	}
	if subjects := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(stopWords, word) }); len(subjects) > 0 {
		words = subjects
	}
	for _, word := range words {
		t := term{stem: stemOf(word)}
		if !slices.ContainsFunc(terms, func(other term) bool { return other.stem == t.stem }) {
			t.synonyms = listSynonyms(t.stem)
			terms = append(terms, t)
		}
	}
	return terms
}

func listSynonyms(stem string) []string {
	for _, row := range synonyms {
		stems := strings.Fields(row)
		for i := range stems {
			stems[i] = stemOf(stems[i])
		}
		if i := slices.Index(stems, stem); i >= 0 {
			return slices.Delete(stems, i, i+1)
		}
	}
	return nil
}

// stemOf removes a suffix from a word: "tasks" gives "task", and "running" gives "run".
func stemOf(word string) string {
	const shortest = 3
	for _, suffix := range suffixes {
		stem, found := strings.CutSuffix(word, suffix)
		if n := len(stem); found && n >= shortest && isStem(stem, word) {
			if n > shortest && stem[n-1] == stem[n-2] && strings.ContainsRune("gnpt", rune(stem[n-1])) {
				return stem[:n-1]
			}
			return stem
		}
	}
	return word
}

// isStem reports whether stem may stand for word. "access" is no plural, and "note" must not match "not".
func isStem(stem, word string) bool {
	return !strings.HasSuffix(word, "ss") && !slices.Contains([]string{"not", "tri", "the"}, stem)
}

// count returns how often a lower-case text has the term. A synonym counts half.
func (t *term) count(text string) float64 {
	n := countForms(text, t.stem)
	for _, synonym := range t.synonyms {
		n += countForms(text, synonym) / 2
	}
	return n
}

// countForms counts the words of text that are the stem, with or without a suffix. Another word that begins with the stem counts a
// tenth, so that the beginning of a word finds it too.
func countForms(text, stem string) (n float64) {
	for from := 0; ; {
		i := strings.Index(text[from:], stem)
		if i < 0 {
			return n
		}
		start, end := from+i, from+i+len(stem)
		for from = end; from < len(text) && isLetter(text[from]); {
			from++
		}
		switch {
		case start > 0 && isLetter(text[start-1]) && isLetter(stem[0]): // inside a word
		case isSuffix(text[end:from], stem[len(stem)-1:]):
			n++
		default:
			n += 0.1
		}
	}
}

// isSuffix reports whether rest is empty or a suffix, before which the stem's last letter may be doubled.
func isSuffix(rest, last string) bool {
	return rest == "" || slices.Contains(suffixes, rest) || slices.Contains(suffixes, strings.TrimPrefix(rest, last))
}

func isLetter(c byte) bool { return 'a' <= c && c <= 'z' }
