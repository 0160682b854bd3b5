package secretfiles

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// values is a decrypted and parsed file of variables: YAML, JSON, or NAME=VALUE lines.
type values struct {
	file   *encrypted.File
	keys   []key // in the order of the file
	byName map[string]any
}

// key is a variable name with its zero-based line and column.
type key struct {
	name         string
	line, column int
}

// readValues parses a decrypted file. Its error never quotes the content, which could end up in a log.
func readValues(f *encrypted.File) (*values, error) {
	sink := entry.NewSink(f.Path)
	parsed, ok := outside.Parse(outside.File{Path: f.Path, Bytes: f.Text}, sink)
	if !ok {
		return nil, model.NewAdvice(fmt.Sprintf("not a valid map of values (line %d)", sink.Problems()[0].Line), "repair it with settle secret edit")
	}
	v := &values{file: f, byName: map[string]any{}}
	for name, under := range parsed.Pairs() {
		v.keys = append(v.keys, key{name.Value, name.Line - 1, name.Column - 1})
		v.byName[name.Value] = outside.Plain(under)
	}
	return v, nil
}

// with returns the file's text with one variable set, preserving comments and formatting. It parses the result, and fails
// if any other value changed.
func (v *values) with(name, value string) ([]byte, error) {
	changed := &encrypted.File{Path: v.file.Path, Text: []byte(v.splice(name, value))}
	want := maps.Clone(v.byName)
	want[name] = value
	if got, err := readValues(changed); err != nil || !reflect.DeepEqual(got.byName, want) {
		return nil, model.NewAdvice("settle cannot set "+name+" without changing other parts of the file, such as an anchor or braces", "use settle secret edit")
	}
	return changed.Text, nil
}

var (
	dotenvLine    = model.Pattern(`^\s*(export\s+)?[\w-]+\s*=`)
	dotenvEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`", "\n", `\n`, "\r", `\r`)
)

// splice sets the variable in the file's existing format. If the file has no variables yet, its extension selects the
// format.
func (v *values) splice(name, value string) string {
	text := model.DecodeText(string(v.file.Text))
	extension := filepath.Ext(strings.TrimSuffix(v.file.Path, encrypted.Extension))
	if strings.TrimSpace(text) == "" && extension == ".json" {
		text = "{}\n"
	}
	if json.Valid([]byte(text)) {
		return spliceJSON(text, name, value)
	}
	lines := slices.Collect(strings.Lines(text))
	if slices.ContainsFunc(v.keys, func(k key) bool { return k.line >= len(lines) }) { // unsupported line endings; the caller reports the failure
		return text
	}
	isDotenv := extension == ".env"
	if len(v.keys) > 0 {
		isDotenv = dotenvLine().MatchString(lines[v.keys[0].line])
	}
	if isDotenv {
		return v.spliceLines(lines, name, name+`="`+dotenvEscapes.Replace(value)+`"`)
	}
	return v.spliceLines(lines, name, name+": "+strconv.Quote(value)) // YAML accepts all of Go's escapes
}

// spliceLines replaces the lines that define name with line, or appends line.
func (v *values) spliceLines(lines []string, name, line string) string {
	end := "\n"
	if len(lines) > 0 && strings.HasSuffix(lines[0], "\r\n") {
		end = "\r\n"
	}
	if last := len(lines) - 1; last >= 0 && !strings.HasSuffix(lines[last], "\n") {
		lines[last] += end
	}
	at := slices.IndexFunc(v.keys, func(k key) bool { return k.name == name })
	if len(v.keys) > 0 { // keep the indentation or "export" prefix
		k := v.keys[max(at, 0)]
		line = lines[k.line][:min(k.column, len(lines[k.line]))] + line
	}
	from, to := len(lines), len(lines)
	if at >= 0 {
		from, to = v.findLines(lines, v.keys[at])
	}
	return strings.Join(slices.Replace(lines, from, to, line+end), "")
}

// findLines returns the line range that defines k, excluding trailing blank lines and comments.
func (v *values) findLines(lines []string, k key) (from, to int) {
	to = len(lines)
	for _, other := range v.keys {
		if other.line > k.line {
			to = min(to, other.line)
		}
	}
	for ; to > k.line+1; to-- {
		before, _, isComment := strings.Cut(lines[to-1], "#")
		isInBlock := isComment && len(before) > k.column // an indented # is part of a YAML block scalar
		if strings.TrimSpace(before) != "" || isInBlock {
			break
		}
	}
	return k.line, to
}

// spliceJSON sets a member of a valid JSON object.
func spliceJSON(text, name, value string) string {
	quoted, _ := json.Marshal(value) // cannot fail for a string
	d := json.NewDecoder(strings.NewReader(text))
	_, _ = d.Token() // text is valid JSON, so decoding cannot fail
	end, comma := int(d.InputOffset()), ""
	for d.More() {
		var old json.RawMessage
		found, _ := d.Token()
		_ = d.Decode(&old)
		end, comma = int(d.InputOffset()), ","
		if found == name {
			return text[:end-len(old)] + string(quoted) + text[end:]
		}
	}
	space, rest, _ := strings.Cut(text[end:], "}")
	return fmt.Sprintf("%s%s\n  %q: %s%s}%s", text[:end], comma, name, quoted, cmp.Or(space, "\n"), rest)
}
