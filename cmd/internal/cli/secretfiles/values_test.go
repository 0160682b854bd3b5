package secretfiles

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
)

func set(t *testing.T, path, text, value string) (string, error) {
	t.Helper()
	v, err := readValues(&encrypted.File{Path: path, Text: []byte(text)})
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	changed, err := v.with("pw", value)
	return string(changed), err
}

func TestSettingAValueKeepsTheRestOfTheFile(t *testing.T) {
	for _, c := range []struct{ name, path, before, after string }{
		{"new", "s.yaml.age", "", "pw: \"x\"\n"},
		{"only a comment", "s.yaml.age", "# ours", "# ours\npw: \"x\"\n"},
		{"spellings", "s.age", "---\nmode: 0640 # why\n", "---\nmode: 0640 # why\npw: \"x\"\n"},
		{"a block", "s.age", "pw: |\n  old\n  #old\n\n# next\nb: 1\n", "pw: \"x\"\n\n# next\nb: 1\n"},
		{"the name further down", "s.age", "db:\n  pw: a\n", "db:\n  pw: a\npw: \"x\"\n"},
		{"indented", "s.age", "  a: 1\n", "  a: 1\n  pw: \"x\"\n"},
		{"from Windows", "s.age", "\uFEFFpw: a\r\nb: 1\r\n", "pw: \"x\"\r\nb: 1\r\n"},
		{"UTF-16", "s.age", "\xff\xfeb\x00:\x00 \x001\x00\n\x00", "b: 1\npw: \"x\"\n"},
		{"new .env", "s.env.age", "", "pw=\"x\"\n"},
		{".env by its text", "s.age", "export pw='a\nb'\nB=1", "export pw=\"x\"\nB=1\n"},
		{"new JSON", "s.json.age", "", "{\n  \"pw\": \"x\"\n}\n"},
		{"added to JSON", "s.json.age", "{\n  \"a\": {}\n}\n", "{\n  \"a\": {},\n  \"pw\": \"x\"\n}\n"},
		{"replaced in JSON", "s.json.age", `{"pw": [1, 2] , "b": 1.0}`, `{"pw": "x" , "b": 1.0}`},
		{"refused: an anchor", "s.age", "pw: &a old\nb: *a\n", ""},
		{"refused: braces", "s.age", "{pw: a, b: 1}\n", ""},
		{"refused: CR alone", "s.age", "a: 1\rpw: 2\r", ""},
	} {
		if got, err := set(t, c.path, c.before, "x"); got != c.after || (err != nil) != (c.after == "") {
			t.Errorf("%s: got %q and %v, want %q", c.name, got, err, c.after)
		}
	}
}

// with fails unless the loader reads the same text back.
func TestEveryTextCanBeSet(t *testing.T) {
	for _, path := range []string{"s.yaml.age", "s.json.age", "s.env.age"} {
		for _, value := range []string{"0123", "null", "# a: b", ` '"\n `, `\$HOME ${var.x} $(id)`, "a\r\n\tb\n", "ä😀\u2028<"} {
			if _, err := set(t, path, "", value); err != nil {
				t.Errorf("%s: %q: %v", path, value, err)
			}
		}
	}
}
