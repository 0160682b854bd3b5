package condition

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/expr-lang/expr"

	"github.com/settle-cm/settle/model"
)

// Version is the value of version(text): its epoch, and then its parts in order. Equal versions
// have equal parts, because "in" compares them part by part.
type Version []part

// part is a number or a word of a version.
type part struct {
	rank rank
	text string // a number without leading zeros, or a word in lower case
}

// rank orders parts of different kinds: 1.0-rc1 < 1.0 < 1.0-2 < 1.0p1 < 1.0.1.
type rank int

const (
	preRelease rank = iota - 1
	endOfVersion
	revision // of a package: the dash in front of its number
	suffix
	number
)

// maxVersion limits the length of a version in bytes, and so the cost of its patterns.
const maxVersion = 128

var (
	// validVersion matches a version with an epoch, as in 1:2.3-1, or a v in front.
	validVersion = model.Pattern(`^[vV]?(?:([0-9]+):)?([0-9][0-9A-Za-z.+~^_-]*)$`)
	versionPart  = model.Pattern(`[0-9]+|~[a-z]*|[a-z]+|-`)
	// preReleaseWord matches a word that marks a pre-release, with the character before it. Python has
	// 3.13.0a1 before 3.13.0, but OpenSSL has 1.1.1a after 1.1.1, and Debian 1.2-1+b1 after 1.2-1.
	preReleaseWord = model.Pattern(`^(?:.~|[0-9][ab][0-9]|.(?:alpha|beta|rc|pre|preview|dev|snapshot)(?:$|[^a-z]))`)
)

// newVersion splits a version into its numbers and words.
func newVersion(text string) (Version, error) {
	m := validVersion().FindStringSubmatch(text[:min(len(text), maxVersion)])
	if m == nil || len(text) > maxVersion {
		return nil, fmt.Errorf("%q is not a version", text)
	}
	v := Version{{number, strings.TrimLeft(m[1], "0")}}
	text = strings.ToLower(m[2])
	for _, at := range versionPart().FindAllStringIndex(text, -1) {
		switch word := text[at[0]:at[1]]; {
		case word == "-":
			if rest := text[at[1]:]; rest != "" && '0' <= rest[0] && rest[0] <= '9' {
				v = append(v.trimZeros(), part{rank: revision})
			}
		case word[0] <= '9':
			v = append(v, part{number, strings.TrimLeft(word, "0")})
		case preReleaseWord().MatchString(text[at[0]-1:]):
			v = append(v.trimZeros(), part{preRelease, strings.TrimPrefix(word, "~")})
		default:
			v = append(v.trimZeros(), part{suffix, word})
		}
	}
	return v.trimZeros(), nil
}

// trimZeros drops the zeros at the end, behind the epoch and the first number: 1.2.0 is 1.2.
func (v Version) trimZeros() Version {
	for len(v) > 2 && v[len(v)-1] == (part{rank: number}) {
		v = v[:len(v)-1]
	}
	return v
}

// compare returns the order of two versions: numbers by value, words by letter.
func (v Version) compare(other Version) int {
	for i := range max(len(v), len(other)) {
		a, b := v.at(i), other.at(i)
		digits := 0
		if a.rank == number {
			digits = cmp.Compare(len(a.text), len(b.text))
		}
		if order := cmp.Or(cmp.Compare(a.rank, b.rank), digits, strings.Compare(a.text, b.text)); order != 0 {
			return order
		}
	}
	return 0
}

func (v Version) at(i int) part {
	if i < len(v) {
		return v[i]
	}
	return part{rank: endOfVersion}
}

// versionOptions make version() and the comparison of its results known to the library.
func versionOptions() []expr.Option {
	options := []expr.Option{expr.Function("version", func(params ...any) (any, error) {
		text, _ := params[0].(string) // the type below allows nothing else
		return newVersion(text)
	}, new(func(string) Version))}
	for operator, holds := range map[string]func(int) bool{
		"<": func(n int) bool { return n < 0 }, "<=": func(n int) bool { return n <= 0 }, ">": func(n int) bool { return n > 0 },
		">=": func(n int) bool { return n >= 0 }, "==": func(n int) bool { return n == 0 }, "!=": func(n int) bool { return n != 0 },
	} {
		name := "version " + operator // no name of a condition has a space
		options = append(options, expr.Operator(operator, name), expr.Function(name, func(params ...any) (any, error) {
			a, _ := params[0].(Version)
			b, _ := params[1].(Version)
			return holds(a.compare(b)), nil
		}, new(func(Version, Version) bool)))
	}
	return options
}
