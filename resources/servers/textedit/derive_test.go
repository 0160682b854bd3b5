package textedit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestDerive(t *testing.T) {
	const original = "# Port is a number\r\n#Port 22\nUser a\n\n[b]\nUser b\n"
	for _, c := range []struct{ from, to, want string }{
		{"#Port 22", "Port 23", `Port 23 ^[#;]?Port[\s=:] <nil> false;`},
		{"User b", "User c", `User c ^User b$ <nil> false;`},
		{"User b\n", "User b\nAllow a\n", `Allow a ^\s*Allow[\s=:] <nil> false;`},
		{"User a\n", "", `User a <nil> <nil> true;`},
		{"User b\n", "User b\nx\ny\n", `x <nil> <nil> false;y <nil> <nil> false;`},
		{"User a\n", "User a\nsecret\ny\n", `secret <nil> ^User a$ false;y <nil> <nil> false;`},
		{"User b\n", "User b\nx\ny\nz\n", ""},
		{"User b\n", "User b\nUser a\n", ""},
		{"User b\n", "User b", ""},
		{"User b", "User \xe4", ""},
	} {
		var got string
		for _, d := range Derive(original, strings.Replace(original, c.from, c.to, 1), 2) {
			got += fmt.Sprintf("%s %v %v %v;", d.Text, d.Match, d.After, d.Absent)
		}
		if got != c.want {
			t.Errorf("%q → %q: got %s, want %s", c.from, c.to, got, c.want)
		}
	}
}

func TestDerivedLinesGiveTheText(t *testing.T) {
	random, derived := rand.New(rand.NewPCG(1, 2)), 0
	line := func() string { return fmt.Sprintf("%.*sk%d %d\n", random.IntN(2), "#", random.IntN(8), random.IntN(3)) }
	for range 500 {
		lines := []string{line(), line(), "\n", line(), line(), line()}
		text := strings.Join(lines, "")
		for range 2 {
			at := random.IntN(len(lines))
			lines = slices.Replace(lines, at, at+random.IntN(2), []string{line()}[random.IntN(2):]...)
		}
		edits := Derive(text, strings.Join(lines, ""), 6)
		for _, d := range slices.Concat(edits, edits) {
			r, _ := d.Apply(text)
			text, derived = r.Text, derived+1
		}
		if edits != nil && text != strings.Join(lines, "") {
			t.Fatalf("got %q, want %q", text, lines)
		}
	}
	if derived < 500 {
		t.Errorf("only %d edits were derived", derived)
	}
}
