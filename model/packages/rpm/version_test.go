package rpm

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
)

func TestCompareFollowsRpm(t *testing.T) {
	for _, row := range []struct {
		a, b string
		want int
	}{
		{"1.0-1", "0:1.0-1", 0},
		{"1.10-1", "1.9-1", 1},
		{"1.0~rc1-1", "1.0-1", -1},
		{"1.0^git1-1", "1.0-1", 1},
		{"1.0^git1-1", "1.0.1-1", -1},
		{"1:0.5-1", "2.0-1", 1},
		{"1.0a-1", "1.0-1", 1},
		{"1.0a-1", "1.0.1-1", -1},
		{"1.0-1.el9", "1.0-1.el9_2", -1},
		{"1.0~^-1", "1.0~-1", 1},
		{"1_0-1", "1.0-1", 0},
	} {
		if got := Compare(row.a, row.b); got != row.want {
			t.Errorf("Compare(%q, %q) is %d, want %d", row.a, row.b, got, row.want)
		}
		if got := Compare(row.b, row.a); got != -row.want {
			t.Errorf("Compare(%q, %q) is %d, want %d", row.b, row.a, got, -row.want)
		}
	}
}

// rpm itself is the oracle for random pairs of labels, all of them in one process.
func TestCompareAgreesWithRpm(t *testing.T) {
	if _, err := exec.LookPath("rpm"); err != nil {
		t.Skip("compares with rpm, which is not installed")
	}
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	label := func() string {
		const letters = "0019abZ.._+~^"
		text := []byte{'1'}
		for range random.IntN(6) {
			text = append(text, letters[random.IntN(len(letters))])
		}
		return string(text)
	}
	var pairs []string
	script := "local r = ''"
	for range 500 {
		a, b := label(), label()
		pairs = append(pairs, a, b)
		script += fmt.Sprintf(" r = r .. rpm.vercmp('%s','%s') .. ' '", a, b)
	}
	out, err := exec.CommandContext(t.Context(), "rpm", "--eval", "%{lua:"+script+" print(r)}").CombinedOutput()
	answers := strings.Fields(string(out))
	if err != nil || len(answers) != len(pairs)/2 {
		t.Fatalf("%v: %d answers for %d pairs\n%.500s", err, len(answers), len(pairs)/2, out)
	}
	for i, want := range answers {
		if got := fmt.Sprint(compareLabel(pairs[2*i], pairs[2*i+1])); got != want {
			t.Errorf("seed %d: %q and %q compare as %s, rpm says %s", seed, pairs[2*i], pairs[2*i+1], got, want)
		}
	}
}

func TestMatchesComparesOnlyWhatIsWritten(t *testing.T) {
	for _, row := range []struct {
		installed, wanted string
		want              bool
	}{
		{"5.9-4.el9", "5.9", true},
		{"2:5.9-4.el9", "5.9", true},
		{"2:5.9-4.el9", "5.9-4.el9", true},
		{"2:5.9-4.el9", "2:5.9", true},
		{"2:5.9-4.el9", "1:5.9", false},
		{"5.9-4.el9", "0:5.9", true},
		{"5.9-4.el9", "5.9-5.el9", false},
		{"5.10-4.el9", "5.1", false},
		{"1:1.20.1-14.el9", "1.20.*", true},
		{"1:1.20.1-14.el9", "1.20.1-*", true},
		{"1:1.20.1-14.el9", "1:1.2?.*", true},
		{"1:1.20.1-14.el9", "1.21.*", false},
	} {
		if got := Matches(row.installed, row.wanted); got != row.want {
			t.Errorf("Matches(%q, %q) is %t", row.installed, row.wanted, got)
		}
	}
}
