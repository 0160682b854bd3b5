package python

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// layout is a parsed format specifier of % or str.format.
type layout struct {
	fill, align, sign string
	width, precision  int // precision is -1 when it is not given
	verb              string
}

var (
	percentField = model.Pattern(`(?s)%(?:\(([^()]*)\))?([-+ 0]*)(\d{0,6})(\.\d{0,3})?(.?)`)
	braceField   = model.Pattern(`\{\{|\}\}|\{[^{}]*\}|[{}]`)
	braceParts   = model.Pattern(`^\{(\w*)(![rs])?(?::(?:(.)?([<>^]))?([-+ ])?(0)?(\d{0,6})(\.\d{1,3})?([sdxXobfeg])?)?\}$`)
)

// Percent implements Python's `format % values`.
func Percent(format string, values Value) string {
	list := []Value{values}
	l, isList := values.(*List)
	if isList && (l.Kind == Tuple || l.Kind == Group) {
		list = l.Items
	}
	text := percentField().ReplaceAllStringFunc(format, func(field string) string {
		m := percentField().FindStringSubmatch(field)
		var v Value
		switch {
		case field == "%%":
			return "%"
		case m[1] != "":
			v = Defined(cmp.Or[Value](As[*Dict](values).Get(Str(m[1])), &Undefined{Name: Str(m[1]), Of: values}))
		case len(list) == 0:
			panic(Errorf("the format %q has more fields than values", format))
		default:
			v, list = list[0], list[1:]
		}
		return formatPercent(v, m[2], newLayout(m[3], m[4], m[5]))
	})
	if len(list) > 0 && !Is[*Dict](values) {
		panic(Errorf("the format %q has fewer fields than values", format))
	}
	return text
}

func newLayout(width, precision, verb string) layout {
	l := layout{fill: " ", align: ">", precision: -1, verb: verb}
	l.width, _ = strconv.Atoi(width) // width is digits or empty, which gives 0
	if precision != "" {
		l.precision, _ = strconv.Atoi(precision[1:])
	}
	return l
}

func formatPercent(v Value, flags string, l layout) string {
	switch l.verb {
	case "s":
		v = Str(Text(v))
	case "r":
		v, l.verb = Str(Repr(v)), "s"
	case "d", "i":
		if l.verb = "d"; Is[Float](v) {
			v = Truncate(float64(As[Float](v)))
		}
	case "x", "X", "o", "f", "e", "g":
	default:
		panic(Errorf("the format %%%s is not supported", l.verb))
	}
	if strings.Contains(flags, "-") {
		l.align = "<"
	} else if strings.Contains(flags, "0") && l.verb != "s" {
		l.fill, l.align = "0", "="
	}
	for _, sign := range []string{" ", "+"} {
		if strings.Contains(flags, sign) {
			l.sign = sign
		}
	}
	return l.format(v)
}

// formatBraces implements str.format.
func formatBraces(self Value, a Args) Value {
	next := 0
	return Str(braceField().ReplaceAllStringFunc(String(self), func(field string) string {
		if field == "{{" || field == "}}" {
			return field[:1]
		}
		m := braceParts().FindStringSubmatch(field)
		if m == nil {
			panic(Errorf("the format %q is not supported", field))
		}
		v := a.Named.Get(Str(m[1]))
		i, err := strconv.Atoi(m[1])
		if m[1] == "" {
			i, err, next = next, nil, next+1
		}
		if err == nil && i < len(a.List) {
			v = a.List[i]
		}
		switch {
		case v == nil:
			panic(Errorf("the format has no value for %s", field))
		case m[2] == "!r":
			v = Str(Repr(v))
		case m[2] == "!s" || strings.Join(m[3:], "") == "":
			v = Str(Text(v))
		}
		return formatBrace(v, m)
	}))
}

// formatBrace formats v according to m, the submatches of braceParts.
func formatBrace(v Value, m []string) string {
	l := newLayout(m[7], m[8], m[9])
	switch v.(type) {
	case Str, *Tagged:
		l.align, l.verb = "<", cmp.Or(l.verb, "s")
	case Int, Bool:
		l.verb = cmp.Or(l.verb, "d")
	}
	if m[6] != "" {
		if l.fill = "0"; l.verb != "s" {
			l.align = "="
		}
	}
	l.fill, l.align, l.sign = cmp.Or(m[3], l.fill), cmp.Or(m[4], l.align), strings.Trim(m[5], "-")
	return l.format(v)
}

func (l layout) format(v Value) string {
	if l.verb == "s" {
		text := []rune(String(v))
		if l.precision >= 0 {
			text = text[:min(l.precision, len(text))]
		}
		return l.pad("", string(text))
	}
	if digits, negative := strings.CutPrefix(l.formatNumber(v), "-"); negative {
		return l.pad("-", digits)
	}
	return l.pad(l.sign, l.formatNumber(v))
}

func (l layout) formatNumber(v Value) string {
	f, ok := Number(v)
	switch {
	case !ok || math.IsInf(f, 0) || math.IsNaN(f):
		panic(Want("a number to format", v))
	case l.verb == "f" || l.verb == "e" || l.verb == "g":
		if l.precision < 0 {
			l.precision = 6
		}
		return strconv.FormatFloat(f, l.verb[0], l.precision, 64)
	case l.precision >= 0:
		panic(Errorf("a precision is supported only with f, e, g and s"))
	case l.verb == "":
		return Repr(v)
	}
	digits := strconv.FormatInt(int64(As[Int](Numeric(v))), map[string]int{"d": 10, "x": 16, "X": 16, "o": 8, "b": 2}[l.verb])
	if l.verb == "X" {
		return strings.ToUpper(digits)
	}
	return digits
}

func (l layout) pad(sign, text string) string {
	n := Size(l.width-len(sign)-utf8.RuneCountInString(text), len(l.fill))
	switch l.align {
	case "<":
		return sign + text + strings.Repeat(l.fill, n)
	case "=":
		return sign + strings.Repeat(l.fill, n) + text
	case "^":
		return strings.Repeat(l.fill, n/2) + sign + text + strings.Repeat(l.fill, n-n/2)
	}
	return strings.Repeat(l.fill, n) + sign + text
}
