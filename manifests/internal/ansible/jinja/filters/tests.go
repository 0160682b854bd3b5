package filters

import (
	"cmp"
	"slices"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/regex"
)

// is returns a test without parameters.
func is(holds func(py.Value) bool) py.Method {
	return py.Define("", func(v py.Value, _ py.Params) py.Value { return py.Bool(holds(v)) })
}

// relates returns a test with one parameter.
func relates(holds func(v, other py.Value) bool) py.Method {
	return py.Define("other", func(v py.Value, p py.Params) py.Value { return py.Bool(holds(v, p.At(0))) })
}

// operators maps the names of comparison tests to their operators.
func operators() map[string]string {
	return map[string]string{
		"==": "==", "eq": "==", "equalto": "==", "!=": "!=", "ne": "!=", "<": "<", "lt": "<", "lessthan": "<", "<=": "<=", "le": "<=",
		">": ">", "gt": ">", "greaterthan": ">", ">=": ">=", "ge": ">=",
	}
}

func tests() table {
	isString := func(v py.Value) bool { return py.Is[py.Str](py.Unmark(v)) }
	hasRest := func(v, divisor py.Value, rest py.Int) bool {
		number(v)
		return py.Equal(py.Arithmetic("%", v, divisor), rest)
	}
	version := py.Define("version operator strict version_type", compareVersions)
	t := table{
		"defined": is(func(v py.Value) bool { return !py.Is[*py.Undefined](v) }), "undefined": is(py.Is[*py.Undefined]),
		"none": is(py.Is[py.None]), "boolean": is(py.Is[py.Bool]), "integer": is(py.Is[py.Int]), "float": is(py.Is[py.Float]),
		"true": is(func(v py.Value) bool { return v == py.Bool(true) }), "false": is(func(v py.Value) bool { return v == py.Bool(false) }),
		"string": is(isString), "mapping": is(py.IsMap), "escaped": is(py.Is[py.Markup]),
		"number": is(func(v py.Value) bool { _, ok := py.Number(v); return ok }),
		"iterable": is(func(v py.Value) bool {
			return isString(py.Defined(v)) || isCollection(v) || py.IsMap(v) || py.Is[*py.Undefined](v)
		}),
		"sequence": is(func(v py.Value) bool { return isString(v) || isSequence(v) }),
		"lower":    asMethod("islower", ""), "upper": asMethod("isupper", ""),
		"odd":         is(func(v py.Value) bool { return hasRest(v, py.Int(2), 1) }),
		"even":        is(func(v py.Value) bool { return hasRest(v, py.Int(2), 0) }),
		"divisibleby": relates(func(v, divisor py.Value) bool { return hasRest(v, divisor, 0) }),
		"sameas":      relates(isSame),
		"in":          relates(py.Comparison("in")), "contains": relates(py.Contains),
		"subset": relates(isSubset), "superset": relates(func(a, b py.Value) bool { return isSubset(b, a) }),
		"any": is(func(v py.Value) bool { return slices.ContainsFunc(py.Items(v), py.Truth) }),
		"all": is(func(v py.Value) bool {
			return !slices.ContainsFunc(py.Items(v), func(v py.Value) bool { return !py.Truth(v) })
		}),
		"truthy": isTruthy(true), "falsy": isTruthy(false),
		"abs":   is(func(v py.Value) bool { return strings.HasPrefix(py.String(v), "/") }),
		"match": matches(true), "search": matches(false), "regex": matches(false),
		"version": version, "version_compare": version,
	}
	for words, outcome := range map[string]func(py.Value) bool{
		"failed failure": hasOutcome("failed"), "changed change": hasOutcome("changed"), "skipped skip": hasOutcome("skipped"),
		"succeeded success successful": func(v py.Value) bool { return !hasOutcome("failed")(v) },
	} {
		for word := range strings.FieldsSeq(words) {
			t[word] = is(outcome)
		}
	}
	for word, operator := range operators() {
		t[word] = relates(py.Comparison(operator))
	}
	return t
}

// hasOutcome returns a test, such as `is failed`, on a registered task result.
func hasOutcome(key string) func(py.Value) bool {
	return func(v py.Value) bool {
		outcome := py.As[*py.Dict](v).Get(py.Str(key))
		return outcome != nil && py.Truth(outcome)
	}
}

func isSequence(v py.Value) bool {
	switch v := v.(type) {
	case *py.List:
		return v.Kind != py.View
	case *py.Undefined:
		return v.Lenient
	}
	return py.IsMap(v)
}

// isSame implements Python's "is". It rejects equal strings and numbers, for which the result depends on the interpreter.
func isSame(a, b py.Value) bool {
	if a == b && !py.Is[py.Bool](a) && !py.Is[py.None](a) {
		panic(py.Errorf("want true, false or none to compare with").Suggest("use =="))
	}
	return a == b
}

func isSubset(a, b py.Value) bool {
	return !slices.ContainsFunc(py.Items(a), func(item py.Value) bool { return py.Index(py.Items(b), item) < 0 })
}

func isTruthy(want bool) py.Method {
	return py.Define("convert_bool", func(v py.Value, p py.Params) py.Value {
		if s, ok := v.(py.Str); ok && p.Bool(0) && slices.Contains([]string{"n", "no", "off", "0", "false", "f"}, strings.ToLower(strings.TrimSpace(string(s)))) {
			v = py.Bool(false)
		}
		return py.Bool(py.Truth(v) == want)
	})
}

func matches(atStart bool) py.Method {
	return py.Define("pattern ignorecase multiline", func(v py.Value, p py.Params) py.Value {
		found := regex.Regex{Pattern: p.Str(0, ""), IgnoreCase: p.Bool(1), Multiline: p.Bool(2)}.Find(py.Text(v), 1)
		return py.Bool(len(found) > 0 && (!atStart || found[0].Start() == 0))
	})
}

func compareVersions(v py.Value, p py.Params) py.Value {
	word := p.Str(1, "eq")
	compare := py.Comparison(cmp.Or(operators()[word], map[string]string{"=": "==", "<>": "!="}[word]))
	if compare == nil {
		panic(py.Errorf("unknown operator %q", word).Suggest("use ==, !=, <, <=, > or >="))
	}
	kind := p.Str(3, "loose")
	if p.Bool(2) {
		kind = "strict"
	}
	order := py.Compare(versionParts(v, kind), versionParts(p.At(0), kind))
	return py.Bool(compare(py.Int(order), py.Int(0)))
}

// versionParts splits a version into numbers and words. Version types other than "loose" support only numeric versions,
// because each orders pre-releases differently.
func versionParts(v py.Value, kind string) py.Value {
	if !py.Truth(v) {
		panic(py.Errorf("the version is empty"))
	}
	text, parts := py.Text(v), py.NewList()
	for _, m := range (regex.Regex{Pattern: `[0-9]+|[a-z]+|[^0-9a-z.]+`}).Find(text, -1) {
		part := m.Group("0")
		if digits := py.String(part); digits[0] >= '0' && digits[0] <= '9' {
			part = toInt(part, py.Params{nil, nil})
		}
		parts.Items = append(parts.Items, part)
	}
	if kind == "loose" {
		return parts
	}
	if !slices.Contains([]string{"strict", "semver", "semantic", "pep440"}, kind) || (regex.Regex{Pattern: `^[0-9]+(\.[0-9]+){1,2}\Z`}).Find(text, 1) == nil {
		panic(py.Errorf("the version %q of type %s is not supported", text, kind))
	}
	return py.NewList(append(parts.Items, py.Int(0))[:3]...)
}
