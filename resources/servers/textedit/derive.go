package textedit

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// Derived is a Line that reproduces a manual edit. Its patterns quote only the original file, which has no secrets. The
// exception is an added line's Match, which quotes the new setting's name.
type Derived struct {
	Line
	Former  string // the original line that is replaced or removed
	IsKeyed bool   // Match matches the setting's name with any value, and no other line
}

var settingKey = model.Pattern(`^[#;/\s]*([A-Za-z_$][\w.:-]*\w)[\s=:]`)

// FindKey returns the name of the setting in a line, which may be commented out, or "".
func FindKey(line string) string {
	match := settingKey().FindStringSubmatch(line)
	if match == nil {
		return ""
	}
	return match[1]
}

// Derive returns idempotent line edits that turn original into edited, byte for byte. It returns nil if it cannot do that
// in at most limit edits.
func Derive(original, edited string, limit int) (all []Derived) {
	if !utf8.ValidString(original + edited) {
		return nil
	}
	have, want := strings.Split(original, "\n"), strings.Split(edited, "\n")
	for at := 0; at < len(have) || at < len(want); {
		gone, added := measureHunk(have[at:], want[at:], limit)
		if gone+added == 0 {
			at++
			continue
		}
		next, candidates := proposeEdit(have, want, at, gone, added)
		before, after := strings.Join(have, "\n"), strings.Join(next, "\n")
		i := slices.IndexFunc(candidates, func(d Derived) bool { return d.quotes(original) && d.makes(before, after) && d.makes(edited, edited) })
		if i < 0 || len(all) == limit {
			return nil
		}
		all, have = append(all, candidates[i]), next
	}
	return all
}

// measureHunk returns how many lines are removed and added before have and want agree again.
func measureHunk(have, want []string, limit int) (gone, added int) {
	for sum := range 2*limit + 1 {
		for gone = max(0, sum-len(want)); gone <= min(sum, len(have)); gone++ {
			a, b := have[gone:], want[sum-gone:]
			if slices.Equal(a[:min(1, len(a))], b[:min(1, len(b))]) {
				return gone, sum - gone
			}
		}
	}
	return len(have), len(want)
}

func matchWhole(line string) *regexp.Regexp {
	return regexp.MustCompile("^" + regexp.QuoteMeta(line) + "$")
}

// proposeEdit returns the lines after the first edit in a diff hunk, and candidate declarations for that edit, most
// readable first.
func proposeEdit(have, want []string, at, gone, added int) (next []string, candidates []Derived) {
	switch {
	case added == 0:
		return slices.Concat(have[:at], have[at+1:]), []Derived{{Text: have[at], Absent: true, Former: have[at]}}
	case gone == 0:
		candidates = []Derived{{Text: want[at]}}
		if at > 0 && at < len(have) {
			for _, place := range []Place{{After: matchWhole(have[at-1])}, {Before: matchWhole(have[at])}} {
				candidates = append(candidates, Derived{Text: want[at], Place: place})
			}
		}
		return slices.Concat(have[:at], want[at:at+1], have[at:]), append(withKeys(candidates), candidates...)
	}
	key, patterns := FindKey(have[at]), []*regexp.Regexp{}
	if key != "" && key == FindKey(want[at]) {
		for _, start := range []string{`^\s*`, `^[#;]?`, `^[#;/\s]*`} {
			patterns = append(patterns, regexp.MustCompile(start+regexp.QuoteMeta(key)+`[\s=:]`))
		}
	}
	for i, match := range append(patterns, matchWhole(have[at])) {
		candidates = append(candidates, Derived{Line{Text: want[at], Match: match}, have[at], i < len(patterns)})
	}
	return slices.Concat(have[:at], want[at:at+1], have[at+1:]), candidates
}

// withKeys returns copies of the added lines that Match on the setting's name, so that changing the value replaces the line
// instead of adding another.
func withKeys(added []Derived) (keyed []Derived) {
	for _, d := range added {
		d.IsKeyed, d.Match = true, regexp.MustCompile(`^\s*`+regexp.QuoteMeta(FindKey(d.Text))+`[\s=:]`)
		if FindKey(d.Text) != "" && d.Match.MatchString(d.Text) {
			keyed = append(keyed, d)
		}
	}
	return keyed
}

// quotes reports whether d.After, if set, matches a line of the original file. Only After could quote an edited line.
func (d *Derived) quotes(original string) bool {
	return d.After == nil || slices.ContainsFunc(strings.Split(original, "\n"), d.After.MatchString)
}

func (d *Derived) makes(before, after string) bool {
	if strings.TrimSpace(d.Text) == "" || HasMarker(d.Text) || strings.ContainsAny(d.Text, "\r\x00\ufeff") {
		return false
	}
	r, err := d.Apply(before)
	return err == nil && r.Text == after
}
