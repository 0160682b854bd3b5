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

const byteOrderMark = "\uFEFF"

// values is the clear text of a file of values: YAML, JSON, or lines of NAME=VALUE.
type values struct {
	file   *encrypted.File
	keys   []key // in the order of the file
	byName map[string]any
}

// key is a name with its place, counted from 0.
type key struct {
	name         string
	line, column int
}

// readValues parses a file. Its error quotes nothing, because a log would keep that.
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

// with returns the text with one value set. It changes only the entry of that name, so comments and spellings stay.
// It reads the result again, and fails unless exactly that value has changed.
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

// splice writes the entry in the format that the file has. The name of the file decides for one without values.
func (v *values) splice(name, value string) string {
	text := strings.TrimPrefix(string(v.file.Text), byteOrderMark)
	extension := filepath.Ext(strings.TrimSuffix(v.file.Path, encrypted.Extension))
	if strings.TrimSpace(text) == "" && extension == ".json" {
		text = "{}\n"
	}
	if json.Valid([]byte(text)) {
		return spliceJSON(text, name, value)
	}
	lines := slices.Collect(strings.Lines(text))
	if slices.ContainsFunc(v.keys, func(k key) bool { return k.line >= len(lines) }) { // its lines end otherwise
		return text
	}
	isDotenv := extension == ".env"
	if len(v.keys) > 0 {
		isDotenv = dotenvLine().MatchString(lines[v.keys[0].line])
	}
	if isDotenv {
		return v.spliceLines(lines, name, name+`="`+dotenvEscapes.Replace(value)+`"`)
	}
	return v.spliceLines(lines, name, name+": "+strconv.Quote(value)) // YAML knows each escape of Go
}

// spliceLines puts an entry in place of the lines of a name, or at the end.
func (v *values) spliceLines(lines []string, name, line string) string {
	end := "\n"
	if len(lines) > 0 && strings.HasSuffix(lines[0], "\r\n") {
		end = "\r\n"
	}
	if last := len(lines) - 1; last >= 0 && !strings.HasSuffix(lines[last], "\n") {
		lines[last] += end
	}
	at := slices.IndexFunc(v.keys, func(k key) bool { return k.name == name })
	if len(v.keys) > 0 { // keep the indentation, or the word export
		k := v.keys[max(at, 0)]
		line = lines[k.line][:min(k.column, len(lines[k.line]))] + line
	}
	from, to := len(lines), len(lines)
	if at >= 0 {
		from, to = v.findLines(lines, v.keys[at])
	}
	return strings.Join(slices.Replace(lines, from, to, line+end), "")
}

// findLines returns the lines of an entry, without the empty lines and the comments before the next entry.
func (v *values) findLines(lines []string, k key) (from, to int) {
	to = len(lines)
	for _, other := range v.keys {
		if other.line > k.line {
			to = min(to, other.line)
		}
	}
	for ; to > k.line+1; to-- {
		before, _, isComment := strings.Cut(lines[to-1], "#")
		isInBlock := isComment && len(before) > k.column // there it is a part of the value
		if strings.TrimSpace(before) != "" || isInBlock {
			break
		}
	}
	return k.line, to
}

// spliceJSON sets a member of a valid JSON object.
func spliceJSON(text, name, value string) string {
	quoted, _ := json.Marshal(value) // every string can be written
	d := json.NewDecoder(strings.NewReader(text))
	_, _ = d.Token() // the text is valid, here and below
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
