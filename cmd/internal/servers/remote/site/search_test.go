package site

import (
	"strings"
	"testing"
)

func TestSearchAcrossWindows(t *testing.T) {
	for _, tt := range []struct {
		text                string
		isMentioned, isWord bool
	}{
		{"{{ token }}", true, true},
		{"my_token", true, false},
		{"token2", true, false},
		{`{{\ntoken`, true, true},
		{"tokens token", true, true},
		{"toke n", false, false},
	} {
		starts := []int{0, 1}
		for start := searchSize - 20; start < searchSize+20; start++ {
			starts = append(starts, start, start+searchSize)
		}
		for _, start := range starts {
			archive := strings.Repeat("\x00", start) + tt.text + "\x00"
			isMentioned := query{text: "token"}.occursIn(strings.NewReader(archive))
			isWord := query{text: "token", isWord: true}.occursIn(strings.NewReader(archive))
			if isMentioned != tt.isMentioned || isWord != tt.isWord {
				t.Errorf("%q at %d: mentioned is %t, and word is %t", tt.text, start, isMentioned, isWord)
			}
		}
	}
}
