package python

import (
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// stringMethods lists every method of Python's str. Unsupported methods are nil, so that `is defined` still works.
var stringMethods = sync.OnceValue(func() map[string]Method {
	m := map[string]Method{
		"upper": mapString(Upper), "lower": mapString(Lower), "capitalize": mapString(capitalize), "title": mapString(title),
		"strip":      strip(strings.TrimFunc),
		"lstrip":     strip(strings.TrimLeftFunc),
		"rstrip":     strip(strings.TrimRightFunc),
		"startswith": hasAffix(strings.HasPrefix), "endswith": hasAffix(strings.HasSuffix),
		"removeprefix": withString(func(s, prefix string) Value { return Str(strings.TrimPrefix(s, prefix)) }),
		"removesuffix": withString(func(s, suffix string) Value { return Str(strings.TrimSuffix(s, suffix)) }),
		"count":        withString(func(s, part string) Value { return Int(strings.Count(s, part)) }),
		"find":         find(strings.Index, false), "rfind": find(strings.LastIndex, false),
		"index": find(strings.Index, true), "rindex": find(strings.LastIndex, true),
		"partition": withString(partition), "rpartition": withString(partitionRight),
		"split": Define("sep maxsplit", split), "rsplit": Define("sep maxsplit", splitRight),
		"splitlines": Define("keepends", func(s Value, p Params) Value { return Strings(Lines(String(s), p.Bool(0))) }),
		"replace":    Define("old new count", replace),
		"join":       Define("items", join), "format": formatBraces,
		"ljust": justify("<"), "rjust": justify(">"), "center": justify("^"), "zfill": Define("width", fillZeros),
		"isdigit": isAll(isDigit), "isdecimal": isAll(unicode.IsDigit), "isnumeric": isAll(isDigit),
		"isalpha": isAll(unicode.IsLetter), "isspace": isAll(IsSpace),
		"isalnum": isAll(func(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) }),
		"islower": isCase(unicode.IsLower, unicode.IsUpper), "isupper": isCase(unicode.IsUpper, unicode.IsLower),
	}
	for name := range strings.FieldsSeq("casefold encode expandtabs format_map isascii isidentifier isprintable istitle maketrans swapcase translate") {
		m[name] = nil
	}
	return m
})

func mapString(do func(string) string) Method {
	return Define("", func(s Value, _ Params) Value { return Str(do(String(s))) })
}

func withString(do func(s, other string) Value) Method {
	return Define("string", func(s Value, p Params) Value { return do(String(s), String(p.At(0))) })
}

// refuseSpecialCase panics if s has a letter whose case conversion yields several letters or depends on its position.
func refuseSpecialCase(s, letters string) string {
	for _, r := range s {
		if strings.ContainsRune(letters, r) || r >= 0x1e96 && r <= 0x1e9a || r >= 0x1f50 && r <= 0x1ffc || r >= 0xfb00 && r <= 0xfb17 {
			panic(Errorf("changing the case of %q is not supported", r))
		}
	}
	return s
}

// Upper returns a string in upper case.
func Upper(s string) string {
	return strings.ToUpper(refuseSpecialCase(strings.ReplaceAll(s, "ß", "SS"), "ŉǰΐΰև"))
}

// Lower returns a string in lower case.
func Lower(s string) string { return strings.ToLower(refuseSpecialCase(s, "İΣ")) }

func capitalize(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToTitle(refuseSpecialCase(s[:n], "ßŉǰΐΰև")) + Lower(s[n:])
}

func title(s string) string {
	var b strings.Builder
	inWord := false
	for _, r := range s {
		if inWord {
			b.WriteString(Lower(string(r)))
		} else {
			b.WriteString(capitalize(string(r)))
		}
		inWord = unicode.IsLower(r) || unicode.IsUpper(r) || unicode.IsTitle(r)
	}
	return b.String()
}

func strip(trim func(string, func(rune) bool) string) Method {
	return Define("chars", func(s Value, p Params) Value {
		if !p.Has(0) {
			return Str(trim(String(s), IsSpace))
		}
		chars := String(p[0])
		return Str(trim(String(s), func(r rune) bool { return strings.ContainsRune(chars, r) }))
	})
}

func hasAffix(has func(s, affix string) bool) Method {
	return Define("affix", func(s Value, p Params) Value {
		affixes := []Value{p.At(0)}
		if l, ok := p[0].(*List); ok && l.Kind == Tuple {
			affixes = l.Items
		}
		return Bool(slices.ContainsFunc(affixes, func(affix Value) bool { return has(String(s), String(affix)) }))
	})
}

func find(index func(s, part string) int, required bool) Method {
	return withString(func(s, part string) Value {
		i := index(s, part)
		switch {
		case i >= 0:
			return Int(utf8.RuneCountInString(s[:i]))
		case required:
			panic(Errorf("the string does not contain %q", part))
		}
		return Int(-1)
	})
}

func separator(s string) string {
	if s == "" {
		panic(Errorf("the separator is empty"))
	}
	return s
}

func partition(s, sep string) Value {
	before, after, found := strings.Cut(s, separator(sep))
	if !found {
		sep = ""
	}
	return NewTuple(Str(before), Str(sep), Str(after))
}

func partitionRight(s, sep string) Value {
	if i := strings.LastIndex(s, separator(sep)); i >= 0 {
		return NewTuple(Str(s[:i]), Str(sep), Str(s[i+len(sep):]))
	}
	return NewTuple(Str(""), Str(""), Str(s))
}

func split(self Value, p Params) Value {
	s, most := String(self), p.Int(1, -1)
	if p.Has(0) {
		if most >= 0 {
			most++
		}
		return Strings(strings.SplitN(s, separator(String(p[0])), most))
	}
	var parts []string
	for s = strings.TrimLeftFunc(s, IsSpace); s != ""; s = strings.TrimLeftFunc(s, IsSpace) {
		end := strings.IndexFunc(s, IsSpace)
		if end < 0 || len(parts) == most {
			end = len(s)
		}
		parts, s = append(parts, s[:end]), s[end:]
	}
	return Strings(parts)
}

func splitRight(self Value, p Params) Value {
	if p.Has(0) {
		p[0] = Reverse(String(p[0]))
	}
	parts := Items(split(Reverse(String(self)), p))
	for i := range parts {
		parts[i] = Reverse(String(parts[i]))
	}
	slices.Reverse(parts)
	return NewList(parts...)
}

// Reverse returns the characters of a string in reverse order.
func Reverse(s string) Str {
	runes := []rune(s)
	slices.Reverse(runes)
	return Str(runes)
}

// Lines returns the lines of a string as splitlines() does.
func Lines(s string, keepEnds bool) []string {
	var lines []string
	for s != "" {
		end := strings.IndexAny(s, "\n\r\v\f\x1c\x1d\x1e\u0085\u2028\u2029")
		if end < 0 {
			return append(lines, s)
		}
		_, n := utf8.DecodeRuneInString(s[end:])
		if strings.HasPrefix(s[end:], "\r\n") {
			n++
		}
		if keepEnds {
			end, n = end+n, 0
		}
		lines, s = append(lines, s[:end]), s[end+n:]
	}
	return lines
}

func replace(self Value, p Params) Value {
	s, old, by := String(self), String(p.At(0)), String(p.At(1))
	Size(strings.Count(s, old), len(by))
	return Str(strings.Replace(s, old, by, p.Int(2, -1)))
}

func join(self Value, p Params) Value {
	var parts []string
	for _, item := range Items(p.At(0)) {
		parts = append(parts, String(item))
	}
	Size(len(parts), len(String(self)))
	return Str(strings.Join(parts, String(self)))
}

func justify(align string) Method {
	return Define("width fillchar", func(self Value, p Params) Value {
		s, l := String(self), layout{align: align, width: Integer(p.At(0)), fill: p.Str(1, " ")}
		if utf8.RuneCountInString(l.fill) != 1 {
			panic(Errorf("want one character to fill with, got %q", l.fill))
		}
		if n := l.width - utf8.RuneCountInString(s); align == "^" && n > 0 && n&l.width&1 == 1 {
			s = l.fill + s // with an odd width, Python's center() puts the extra padding on the left
		}
		return Str(l.pad("", s))
	})
}

func fillZeros(self Value, p Params) Value {
	s, sign := String(self), ""
	if strings.HasPrefix(s, "-") || strings.HasPrefix(s, "+") {
		sign, s = s[:1], s[1:]
	}
	return Str(layout{align: "=", fill: "0", width: Integer(p.At(0))}.pad(sign, s))
}

func isDigit(r rune) bool {
	if unicode.IsNumber(r) && !unicode.IsDigit(r) {
		panic(Errorf("testing the number %q is not supported", r))
	}
	return unicode.IsDigit(r)
}

func isAll(is func(rune) bool) Method {
	return Define("", func(s Value, _ Params) Value {
		return Bool(String(s) != "" && !strings.ContainsFunc(String(s), func(r rune) bool { return !is(r) }))
	})
}

func isCase(is, isOther func(rune) bool) Method {
	return Define("", func(s Value, _ Params) Value {
		return Bool(strings.ContainsFunc(String(s), is) && !strings.ContainsFunc(String(s), isOther))
	})
}
