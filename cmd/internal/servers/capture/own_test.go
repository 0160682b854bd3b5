package capture

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// splitMarked returns a text without and with what stands between « and ».
func splitMarked(marked string) (before, after string) {
	return model.Pattern(`«[^»]*»`)().ReplaceAllString(marked, ""), strings.NewReplacer("«", "", "»", "").Replace(marked)
}

func TestAddOwn(t *testing.T) {
	for marked, isMissed := range map[string]bool{
		"resources:\n  - group:\n      - é: {}\n  - user:\n      - é: {«own: true»} # mine\n":     false,
		"\ufeffresources: [user: [b: {}, é: {«own: true, »uid: 7}]]":                              false,
		"resources:\r\n- user:\r\n  - é:\r\n      # why\r\n      «own: true\r\n      »uid: 7\r\n": false,
		"resources: [user: [é: {own: false}]]":                                                    false,
		"resources: [user: [é: {keep: true}]]":                                                    false,
		"resources: [user: [é: {ensure: absent}]]":                                                false,
		"resources: [user: [é: &shared {uid: 7}, b: *shared]]":                                    true,
		"resources: [user: [\"${each.value}\": {for_each: [é]}]]":                                 true,
	} {
		before, want := splitMarked(marked)
		got, _, missed := addOwn(before, []string{"user#é"})
		if got != want || (missed != nil) != isMissed {
			t.Errorf("got %q and %q, want %q", got, missed, marked)
		}
	}
}

func TestAddPrune(t *testing.T) {
	for marked, words := range map[string]string{
		"name: include\r\n«" + pruneKey + "\r\n»include: a.yaml\r\n": "now has",
		"prune: true\nresources: []\n":                               "",
		"prune: false\nresources: []\n":                              "has prune: false",
		"- file: []\n":                                               "by hand",
		`{"resources": []}`:                                          "by hand",
	} {
		before, want := splitMarked(marked)
		got, note := addPrune(before)
		if got != want || !strings.Contains(note, words) {
			t.Errorf("got %q and %q, want %q", got, note, marked)
		}
	}
}
