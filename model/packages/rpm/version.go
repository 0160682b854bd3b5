// Package rpm compares versions by the rules of rpm. The provider dnf and the type provision use it.
package rpm

import (
	"cmp"
	"strings"

	"github.com/settle-cm/settle/model/packages"
)

// version is an rpm version in its three parts. A part that is not written is "".
type version struct{ epoch, version, release string }

func split(text string) version {
	var v version
	if before, after, ok := strings.Cut(text, ":"); ok {
		v.epoch, text = before, after
	}
	// a version of rpm holds no hyphen, so the release begins behind the only one
	v.version, v.release, _ = strings.Cut(text, "-")
	return v
}

// Compare orders two versions as rpm does: -1 when a is lower, 0 when both are
// equal, 1 when a is higher. A missing epoch is 0.
func Compare(a, b string) int {
	x, y := split(a), split(b)
	return cmp.Or(compareLabel(cmp.Or(x.epoch, "0"), cmp.Or(y.epoch, "0")), compareLabel(x.version, y.version), compareLabel(x.release, y.release))
}

// Matches reports whether a version is the wanted one. Only the written parts
// count: 5.9 accepts every epoch and release of 5.9. A pattern may leave them out
// in the same way.
func Matches(installed, wanted string) bool {
	have, want := split(installed), split(wanted)
	if packages.IsPattern(wanted) {
		short := have.version
		return packages.Fits(wanted, installed) || packages.Fits(wanted, short+"-"+have.release) || packages.Fits(wanted, short)
	}
	return (want.epoch == "" || compareLabel(cmp.Or(have.epoch, "0"), want.epoch) == 0) &&
		compareLabel(have.version, want.version) == 0 &&
		(want.release == "" || compareLabel(have.release, want.release) == 0)
}

// compareLabel compares two parts of a version by rpm's rules: runs of digits
// and runs of letters in turn, everything else only separates them. A tilde sorts
// before the end of the text, a caret right behind it.
func compareLabel(a, b string) int {
	for a != "" || b != "" {
		a, b = strings.TrimLeftFunc(a, isSeparator), strings.TrimLeftFunc(b, isSeparator)
		c, same := compareMark(a, b)
		if c != 0 {
			return c
		}
		if same {
			a, b = a[1:], b[1:]
			continue
		}
		if a == "" || b == "" {
			break
		}
		class := isLetter
		if isDigit(rune(a[0])) {
			class = isDigit
		}
		runA, restA := cutRun(a, class)
		runB, restB := cutRun(b, class)
		if c := compareRun(runA, runB); c != 0 {
			return c
		}
		a, b = restA, restB
	}
	return cmp.Compare(len(a), len(b))
}

// compareMark compares a leading tilde or caret. same is true when both texts
// begin with the same one.
func compareMark(a, b string) (c int, same bool) {
	tildeA, tildeB := strings.HasPrefix(a, "~"), strings.HasPrefix(b, "~")
	caretA, caretB := strings.HasPrefix(a, "^"), strings.HasPrefix(b, "^")
	switch {
	case tildeA && tildeB:
		return 0, true
	case tildeA:
		return -1, false
	case tildeB:
		return 1, false
	case caretA && caretB:
		return 0, true
	case caretA && b == "", caretB && a != "":
		return 1, false
	case caretA || caretB:
		return -1, false
	}
	return 0, false
}

// compareRun compares two runs, of which the first is not empty. A number is
// higher than letters, and than nothing.
func compareRun(a, b string) int {
	number := isDigit(rune(a[0]))
	switch {
	case b == "" && number:
		return 1
	case b == "":
		return -1
	case number:
		return packages.CompareNumbers(a, b)
	}
	return strings.Compare(a, b)
}

func cutRun(s string, class func(rune) bool) (run, rest string) {
	rest = strings.TrimLeftFunc(s, class)
	return s[:len(s)-len(rest)], rest
}

func isDigit(c rune) bool     { return '0' <= c && c <= '9' }
func isLetter(c rune) bool    { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }
func isSeparator(c rune) bool { return !isDigit(c) && !isLetter(c) && c != '~' && c != '^' }
