package filters

import (
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// plain returns a filter without parameters.
func plain(do func(py.Value) py.Value) py.Method {
	return py.Define("", func(v py.Value, _ py.Params) py.Value { return do(v) })
}

func scalarFilters() table {
	return table{
		"default": defaultFilter, "d": defaultFilter,
		"mandatory":  py.Define("msg", mandatory),
		"ternary":    py.Define("true_val false_val none_val", ternary),
		"bool":       boolFilter,
		"int":        py.Define("default base", toInt),
		"float":      py.Define("default", toFloat),
		"round":      py.Define("precision method", round),
		"abs":        plain(absolute),
		"type_debug": plain(typeName),
		"pow": py.Define("y", func(v py.Value, p py.Params) py.Value {
			return py.Arithmetic("**", py.Float(number(v)), py.Float(number(p.At(0))))
		}),
		"human_to_bytes": py.Define("default_unit", humanToBytes),
	}
}

func mandatory(v py.Value, p py.Params) py.Value {
	if py.Is[*py.Undefined](v) {
		if p.Has(0) {
			panic(py.Errorf("%s", py.Text(p[0])))
		}
		panic(py.Want("a value", v))
	}
	return v
}

func ternary(v py.Value, p py.Params) py.Value {
	switch yes, no := p.At(0), p.At(1); {
	case py.Is[py.None](v) && p.Has(2):
		return p[2]
	case py.Truth(v):
		return yes
	default:
		return no
	}
}

func toBool(v py.Value) py.Value {
	switch v := py.Unmark(v).(type) {
	case py.None:
		return v
	case py.Str:
		return py.Bool(slices.Contains([]string{"yes", "on", "1", "true"}, strings.ToLower(string(v))))
	}
	return py.Bool(py.Equal(v, py.Int(1)))
}

func number(v py.Value) float64 {
	f, ok := py.Number(v)
	if !ok {
		panic(py.Want("a number", v))
	}
	return f
}

// numberText returns a string without what Python ignores in a number.
func numberText(s py.Str) string {
	text := strings.ToLower(strings.TrimFunc(string(s), py.IsSpace))
	if strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII && unicode.IsDigit(r) }) {
		panic(py.Errorf("digits that are not ASCII are not supported"))
	}
	parts := strings.Split(text, "_")
	for i := 1; i < len(parts); i++ {
		if strings.TrimRight(parts[i-1], "0123456789") == parts[i-1] || strings.TrimLeft(parts[i], "0123456789") == parts[i] {
			return text
		}
	}
	return strings.Join(parts, "")
}

func toFloat(v py.Value, p py.Params) py.Value {
	if f, ok := py.Number(py.Defined(v)); ok {
		return py.Float(f)
	}
	if s, ok := py.Unmark(v).(py.Str); ok && !strings.ContainsAny(numberText(s), "x_") {
		if f, err := strconv.ParseFloat(numberText(s), 64); err == nil || math.IsInf(f, 0) {
			return py.Float(f)
		}
	}
	return p.Or(0, py.Float(0))
}

func toInt(v py.Value, p py.Params) py.Value {
	switch v := py.Numeric(py.Unmark(v)).(type) {
	case py.Int:
		return v
	case py.Str:
		text, base := numberText(v), p.Int(1, 10)
		if base < 2 || base > 36 {
			panic(py.Errorf("the base %d is not supported", base))
		}
		if prefix := map[int]string{2: "0b", 8: "0o", 16: "0x"}[base]; strings.HasPrefix(strings.TrimLeft(text, "+-"), prefix) {
			text = strings.Replace(text, prefix, "", 1)
		}
		if n, ok := new(big.Int).SetString(text, base); ok {
			if !n.IsInt64() {
				panic(py.Errorf("the number %s does not fit into 64 bits", text))
			}
			return py.Int(n.Int64())
		}
	}
	if f, ok := toFloat(v, py.Params{py.None{}}).(py.Float); ok && !math.IsNaN(float64(f)) {
		return py.Truncate(float64(f))
	}
	return p.Or(0, py.Int(0))
}

func round(v py.Value, p py.Params) py.Value {
	f, digits := number(v), p.Int(0, 0)
	if digits < 0 || digits > 15 {
		panic(py.Errorf("the precision %d is not supported", digits))
	}
	switch scale := math.Pow10(digits); p.Str(1, "common") {
	case "ceil":
		return py.Float(float64(py.Truncate(math.Ceil(f*scale))) / scale)
	case "floor":
		return py.Float(float64(py.Truncate(math.Floor(f*scale))) / scale)
	case "common":
		if !py.Is[py.Float](v) {
			return py.Numeric(v)
		}
		return toFloat(py.Str(strconv.FormatFloat(f, 'f', digits, 64)), py.Params{nil})
	}
	panic(py.Errorf("want the method common, ceil or floor"))
}

func absolute(v py.Value) py.Value {
	if math.Signbit(number(v)) {
		return py.Arithmetic("*", py.Int(-1), v)
	}
	return py.Numeric(v)
}

func typeName(v py.Value) py.Value {
	switch v := v.(type) {
	case py.Str:
		return py.Str("str")
	case py.Int:
		return py.Str("int")
	case py.Float:
		return py.Str("float")
	case py.Bool:
		return py.Str("bool")
	case py.None:
		return py.Str("NoneType")
	case *py.Dict:
		return py.Str("dict")
	case *py.List:
		if v.Kind == py.Plain {
			return py.Str("list")
		}
	}
	panic(py.Want("a string, number, boolean, null, list or map", v))
}

func humanToBytes(v py.Value, p py.Params) py.Value {
	text := strings.TrimSpace(py.Text(v))
	unit := strings.TrimLeft(text, "0123456789.")
	size, err := strconv.ParseFloat(strings.TrimSuffix(text, unit), 64)
	if unit = strings.TrimSpace(unit); unit == "" {
		unit = p.Str(0, "B")
	}
	power := strings.Index("BKMGTPE", strings.ToUpper(unit[:min(1, len(unit))]))
	if err != nil || power < 0 || len(unit) > 1 && unit[1:] != "B" {
		panic(py.Errorf("want a size such as 512M or 2 GB, got %q", text))
	}
	return py.Truncate(math.RoundToEven(math.Ldexp(size, 10*power)))
}
