package file

import (
	"strings"
	"testing"
)

func TestSuggestionForASymbolicModeIsOctal(t *testing.T) {
	for text, want := range map[string]string{
		"u=rwx,go=rx": `write "0755"`, "ugo=r": `write "0444"`, "=rw": `write "0666"`, "u=rw,g=,o=": `write "0600"`,
		"rw-rw----": `write "0660"`, "u=rws,go=": "", "u+x": "", "u=rw,g=r": "", "x=r": "", "rwsr-xr-x": "",
	} {
		got := suggestOctal(text)
		if want != "" && got != want || want == "" && !strings.HasPrefix(got, "write the whole mode") {
			t.Errorf("%s: %s; want %s", text, got, want)
		}
	}
}
