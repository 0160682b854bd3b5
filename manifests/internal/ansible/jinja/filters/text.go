package filters

import (
	"cmp"
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/regex"
)

// onText returns a filter that turns its input into a string first.
func onText(params string, do func(s string, p py.Params) string) py.Method {
	return py.Define(params, func(v py.Value, p py.Params) py.Value { return py.Str(do(py.Text(v), p)) })
}

// asMethod returns a filter that converts its input to a string and calls the named string method.
func asMethod(name py.Str, params string, defaults ...py.Value) py.Method {
	return py.Define(params, func(v py.Value, p py.Params) py.Value {
		for i := range p {
			p[i] = p.Or(i, defaults[i])
		}
		return py.CallMethod(py.Str(py.Text(v)), name, p...)
	})
}

func textFilters() table {
	return table{
		"string": plain(func(v py.Value) py.Value {
			if py.Is[py.Markup](v) {
				return v
			}
			return py.Str(py.Text(v))
		}),
		"upper": asMethod("upper", ""), "lower": asMethod("lower", ""), "capitalize": asMethod("capitalize", ""),
		"trim": asMethod("strip", "chars", py.None{}), "center": asMethod("center", "width", py.Int(80)),
		"title": onText("", title),
		"replace": onText("old new count", func(s string, p py.Params) string {
			return py.String(py.CallMethod(py.Str(s), "replace", py.Str(py.Text(p.At(0))), py.Str(py.Text(p.At(1))), p.Or(2, py.Int(-1))))
		}),
		"split":    func(v py.Value, a py.Args) py.Value { return py.Call(py.Attribute(py.Str(py.String(v)), "split"), a) },
		"format":   format,
		"indent":   py.Define("width first blank", indent),
		"truncate": py.Define("length killwords end leeway", truncate),
		"wordwrap": py.Define("width break_long_words wrapstring break_on_hyphens", wordwrap),
		"comment":  py.Define("style decoration newline beginning end prefix prefix_count postfix postfix_count", comment),
		"quote":    plain(quote),
		"basename": plain(func(v py.Value) py.Value { return py.Str(basename(py.String(v))) }),
		"dirname":  plain(dirname), "splitext": plain(splitExtension), "path_join": plain(joinPath),

		"regex_replace": onText("pattern replacement ignorecase multiline count", func(s string, p py.Params) string {
			return regex.Regex{Pattern: p.Str(0, ""), IgnoreCase: p.Bool(2), Multiline: p.Bool(3)}.Replace(s, p.Str(1, ""), cmp.Or(p.Int(4, 0), -1))
		}),
		"regex_search":  regexSearch,
		"regex_findall": py.Define("regex multiline ignorecase", regexFindAll),
		"regex_escape":  onText("re_type", regexEscape),
	}
}

// title implements the title filter. Unlike in str.title, a word starts only after whitespace, a hyphen or an opening
// bracket.
func title(s string, _ py.Params) string {
	var b strings.Builder
	change := py.Upper
	for _, r := range s {
		b.WriteString(change(string(r)))
		if change = py.Lower; py.IsSpace(r) || strings.ContainsRune("-({[<", r) {
			change = py.Upper
		}
	}
	return b.String()
}

func format(v py.Value, a py.Args) py.Value {
	if py.Is[py.Markup](v) || len(a.List) > 0 && len(a.Named.Keys) > 0 {
		panic(py.Errorf("want an ordinary string, and either named or unnamed arguments"))
	}
	if len(a.Named.Keys) > 0 {
		return py.Str(py.Percent(py.Text(v), &a.Named))
	}
	return py.Str(py.Percent(py.Text(v), py.NewTuple(a.List...)))
}

// indentation returns v if it is a string, or v spaces if it is a number.
func indentation(v py.Value) string {
	if !py.Is[py.Str](v) {
		v = py.Arithmetic("*", py.Str(" "), v)
	}
	return py.String(v)
}

func indent(v py.Value, p py.Params) py.Value {
	prefix := indentation(p.Or(0, py.Int(4)))
	lines := py.Lines(py.String(v)+"\n", false)
	for i, line := range lines {
		if i == 0 && p.Bool(1) || i > 0 && (line != "" || p.Bool(2)) {
			lines[i] = prefix + line
		}
	}
	return py.Str(strings.Join(lines, "\n"))
}

func truncate(v py.Value, p py.Params) py.Value {
	s, length, end := []rune(py.String(v)), p.Int(0, 255), p.Str(2, "...")
	kept := length - len([]rune(end))
	if kept < 0 || p.Int(3, 5) < 0 {
		panic(py.Errorf("the length %d is shorter than the end %q, or leeway is negative", length, end))
	}
	if len(s)-p.Int(3, 5) <= length {
		return v
	}
	text := string(s[:kept])
	if i := strings.LastIndexByte(text, ' '); i >= 0 && !p.Bool(1) {
		text = text[:i]
	}
	return py.Str(text + end)
}

// wordwrap wraps lines as Python's textwrap does. It fails if a break might fall inside a word, because textwrap's rules
// for that are complex.
func wordwrap(v py.Value, p py.Params) py.Value {
	width, breaksLong, atHyphens := p.Int(0, 79), py.Truth(p.Or(1, py.Bool(true))), py.Truth(p.Or(3, py.Bool(true)))
	var lines []string
	for _, paragraph := range py.Lines(py.String(v), false) {
		line := ""
		for _, m := range (regex.Regex{Pattern: "([ \t]*)([^ \t]+)"}).Find(paragraph, -1) {
			word := py.String(m.Group("2"))
			longer := line + py.String(m.Group("0"))
			switch {
			case len([]rune(longer)) <= width:
				line = longer
			case line == "" && word != longer, breaksLong && len([]rune(word)) > width, atHyphens && strings.Contains(word, "-"):
				panic(py.Errorf("a line break in or before %q is not supported", word).Suggest("add break_long_words=False, break_on_hyphens=False"))
			case line == "":
				line = word
			default:
				lines, line = append(lines, line), word
			}
		}
		lines = append(lines, line)
	}
	return py.Str(strings.Join(lines, p.Str(2, "\n")))
}

func comment(v py.Value, p py.Params) py.Value {
	style, ok := map[string][3]string{ // beginning, decoration and end
		"plain": {"", "# ", ""}, "erlang": {"", "% ", ""}, "c": {"", "// ", ""}, "cblock": {"/*", " * ", " */"}, "xml": {"<!--", " - ", "-->"},
	}[p.Str(0, "plain")]
	if !ok {
		panic(py.Errorf("want the style plain, erlang, c, cblock or xml"))
	}
	decoration, newline := p.Str(1, style[1]), p.Str(2, "\n")
	bare := strings.TrimRightFunc(decoration, py.IsSpace)
	repeat := func(s string, i int) string { return strings.Repeat(s, py.Size(p.Int(i, 1), len(s))) }
	text := strings.ReplaceAll(decoration+strings.ReplaceAll(py.String(v), newline, newline+decoration), decoration+newline, bare+newline)
	if prefix := p.Str(5, bare); prefix == newline {
		text = repeat(newline, 6) + text
	} else if prefix != "" {
		text = repeat(prefix+newline, 6) + text
	}
	if beginning := p.Str(3, style[0]); beginning != "" {
		text = beginning + newline + text
	}
	text += repeat(newline+p.Str(7, bare), 8)
	if end := p.Str(4, style[2]); end != "" {
		text += newline + end
	}
	return py.Str(text)
}

const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

// quote quotes for a shell as Python's shlex does, which differs from go-shellquote.
func quote(v py.Value) py.Value {
	if py.Is[py.None](v) {
		v = py.Str("")
	}
	s := py.Text(v)
	if s != "" && strings.Trim(s, alphanumeric+"_@%+=:,./-") == "" {
		return py.Str(s)
	}
	return py.Str("'" + strings.ReplaceAll(s, "'", `'"'"'`) + "'")
}

func basename(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }

func dirname(v py.Value) py.Value {
	dir := strings.TrimSuffix(py.String(v), basename(py.String(v)))
	return py.Str(cmp.Or(strings.TrimRight(dir, "/"), dir))
}

func splitExtension(v py.Value) py.Value {
	path, extension := string(py.As[py.Str](v)), ""
	name := strings.TrimLeft(basename(path), ".")
	if i := strings.LastIndexByte(name, '.'); i >= 0 {
		extension = name[i:]
	}
	return py.NewTuple(py.Str(strings.TrimSuffix(path, extension)), py.Str(extension))
}

func joinPath(v py.Value) py.Value {
	if py.Is[py.Str](v) {
		return v
	}
	path := ""
	for _, item := range py.As[*py.List](v).Items {
		switch part := py.String(item); {
		case strings.HasPrefix(part, "/"):
			path = part
		case path == "" || strings.HasSuffix(path, "/"):
			path += part
		default:
			path += "/" + part
		}
	}
	return py.Str(path)
}

func regexSearch(v py.Value, a py.Args) py.Value {
	n := min(1, len(a.List))
	p, groups := py.Args{List: a.List[:n], Named: a.Named}.Bind("regex", "ignorecase", "multiline"), a.List[n:]
	matches := regex.Regex{Pattern: py.String(p.At(0)), IgnoreCase: p.Bool(1), Multiline: p.Bool(2)}.Find(py.Text(v), 1)
	switch {
	case len(matches) == 0:
		return py.None{}
	case len(groups) == 0:
		return matches[0].Group("0")
	}
	return mapped(groups, func(group py.Value) py.Value {
		name, ok := strings.CutPrefix(py.String(group), `\`)
		if !ok {
			panic(py.Errorf(`want a group such as '\\1' or '\\g<name>', got %s`, py.Repr(group)))
		}
		return matches[0].Group(strings.TrimSuffix(strings.TrimPrefix(name, "g<"), ">"))
	})
}

func mapped(items []py.Value, do func(py.Value) py.Value) *py.List {
	list := make([]py.Value, len(items))
	for i, item := range items {
		list[i] = do(item)
	}
	return py.NewList(list...)
}

func regexFindAll(v py.Value, p py.Params) py.Value {
	found := py.NewList()
	for _, m := range (regex.Regex{Pattern: py.String(p.At(0)), Multiline: p.Bool(1), IgnoreCase: p.Bool(2)}).Find(py.Text(v), -1) {
		var groups []py.Value
		for i := min(1, m.Groups()); i <= m.Groups(); i++ {
			text, _ := m.Group(strconv.Itoa(i)).(py.Str)
			groups = append(groups, text)
		}
		if len(groups) > 1 {
			groups = []py.Value{py.NewTuple(groups...)}
		}
		found.Items = append(found.Items, groups[0])
	}
	return found
}

func regexEscape(s string, p py.Params) string {
	special := map[string]string{"python": "()[]{}?*+-|^$\\.&~# \t\n\r\v\f", "posix_basic": `].[^$*\`}[p.Str(0, "python")]
	if special == "" {
		panic(py.Errorf("want the type python or posix_basic"))
	}
	var b strings.Builder
	for _, r := range s {
		if strings.ContainsRune(special, r) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}
