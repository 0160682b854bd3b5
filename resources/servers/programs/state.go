package programs

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// The directives that `get` may print besides property values. Each may be repeated. See cmd/settle/docs/servers/type-format.md.
const (
	saysSame    = "@same"
	saysDiffers = "@differs"
	saysDrift   = "@drift"
	saysRefuse  = "@refuse"
	saysWarning = "@warning"
	saysUnmet   = "@unmet"
	saysNote    = "@note" // the other verbs may print it too
	saysDiff    = "@diff"
	saysObject  = "@object"
	saysFound   = "@found"
	saysWaits   = "@waits"
	saysLoses   = "@loses"
	saysLeaves  = "@leaves"
	saysFormer  = "@former"
	saysLasting = "@lasting"
	saysGate    = "@gate"
	saysMetric  = "@metric"
	saysUnknown = "@unknown"
	saysDump    = "@dump"
	saysChosen  = "@chosen"
	saysStays   = "@stays"

	// These lines are also shown as notes.
	saysAlert        = "@alert"
	saysLockOut      = "@lockout"
	saysLockOutLater = "@lockout_later"
	saysReached      = "@reached"
)

var sayings = []string{
	saysSame, saysDiffers, saysDrift, saysRefuse, saysWarning, saysNote, saysObject, saysWaits, saysLoses, saysDiff, saysFound, saysLeaves,
	saysFormer, saysLasting, saysGate, saysLockOut, saysLockOutLater, saysReached,
	saysAlert, saysMetric, saysUnknown, saysDump, saysChosen, saysStays, saysUnmet,
}

// The directives that a failing `set` may print: nothing was changed, or the change must not be retried.
const (
	saysUnchanged = "@unchanged"
	saysHold      = "@hold"
)

// state is the parsed output of `get`, by property or directive name. Lists and directives have several items, other
// properties one. A map is JSON with sorted keys. Errors in this file never quote values, because the redactor lacks the
// machine's own secrets.
type state map[string][]string

func (s state) isPresent() bool { return slices.Equal(s[propertyEnsure], []string{"present"}) }

// parseState parses the output of `get`: one JSON object, or NAME=VALUE lines.
func parseState(output []byte, properties []program.Property) (s state, err error) {
	text := model.DecodeText(string(output))
	switch trimmed := strings.TrimSpace(text); {
	case trimmed == "":
		return nil, errors.New("it printed nothing: print ensure=present or ensure=absent")
	case trimmed[0] == '{' || trimmed[0] == '[':
		s, err = parseJSON([]byte(trimmed), properties)
	default:
		s, err = parseLines(text)
	}
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		if s[name], err = readItems(name, s[name], properties); err != nil {
			return nil, err
		}
	}
	s[saysNote] = slices.Concat(s[saysAlert], s[saysNote], s[saysLockOut], s[saysLockOutLater])
	s[saysWaits] = toSet(s[saysWaits])
	if len(s[saysRefuse]) == 0 {
		for _, object := range s[saysWaits] {
			s[saysRefuse] = append(s[saysRefuse], object+" is missing")
		}
	}
	if len(s[saysRefuse]) == 0 && !s.isPresent() && !slices.Equal(s[propertyEnsure], []string{"absent"}) {
		return nil, errors.New("it has to print either ensure=present or ensure=absent")
	}
	return s, nil
}

func parseLines(output string) (state, error) {
	s := state{}
	for i, line := range strings.Split(output, "\n") {
		if line = strings.TrimSuffix(line, "\r"); strings.TrimSpace(line) == "" {
			continue
		}
		name, text, ok := strings.Cut(line, "=")
		if !ok || !value.IsName(strings.TrimPrefix(name, "@")) {
			return nil, fmt.Errorf("line %d of its output is not NAME=VALUE: send other output to standard error", i+1)
		}
		s[name] = append(s[name], text)
	}
	return s, nil
}

func parseJSON(output []byte, properties []program.Property) (state, error) {
	var object map[string]json.RawMessage
	if err := json.Unmarshal(output, &object); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			return nil, fmt.Errorf("its output is not valid JSON at byte %d", syntax.Offset)
		}
		return nil, errors.New("its output is not one JSON object")
	}
	s := state{}
	for name, raw := range object {
		var items []json.RawMessage
		isList := strings.HasPrefix(name, "@") || findProperty(properties, name).Type == value.List
		if !isList || json.Unmarshal(raw, &items) != nil {
			items = []json.RawMessage{raw}
		}
		s[name] = []string{}
		for _, item := range items {
			var text string // null becomes ""
			if json.Unmarshal(item, &text) != nil {
				text = sortJSON(string(item))
			}
			s[name] = append(s[name], text)
		}
	}
	return s, nil
}

// sortJSON returns text as canonical JSON with sorted keys, or "" if it is not valid JSON.
func sortJSON(text string) string {
	var v any
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	if !json.Valid([]byte(text)) || d.Decode(&v) != nil {
		return ""
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // it was decoded from JSON
	return strings.TrimSuffix(b.String(), "\n")
}

// findProperty returns the named property, or the zero value.
func findProperty(properties []program.Property, name string) program.Property {
	if at := slices.IndexFunc(properties, func(p program.Property) bool { return p.Name == name }); at >= 0 {
		return properties[at]
	}
	return program.Property{}
}

// readItems validates the values that `get` printed for name, and normalizes them for comparison.
func readItems(name string, items []string, properties []program.Property) ([]string, error) {
	p := findProperty(properties, name)
	switch {
	case name == saysSame || name == saysDiffers:
		for _, item := range items {
			if findProperty(properties, item).Name == "" {
				return nil, fmt.Errorf("it printed %s without the name of a property", name)
			}
		}
		return items, nil
	case name == saysFormer:
		return items, checkFormer(items, properties)
	case name == saysMetric:
		_, err := parseGauges(items)
		return items, err
	case slices.Contains(sayings, name), name == propertyEnsure:
		return items, nil
	case p.Name == "":
		return nil, refuseName(name, properties)
	case p.Type == value.List:
		return toSet(items), nil
	case p.IsLines:
		return readLines(name, items)
	case len(items) > 1 && p.Type == value.Table:
		return nil, fmt.Errorf("it printed the map %s in %d lines: print JSON in one line, or add maps: lines to type.yaml", name, len(items))
	case len(items) > 1:
		return nil, fmt.Errorf("it printed %s %d times, which only a list allows: print JSON for a string of several lines", name, len(items))
	}
	text, ok := readScalar(items[0], p.Type)
	if !ok {
		return nil, fmt.Errorf("the value that it printed for %s is not %s", name, p.Type)
	}
	return []string{text}, nil
}

// readScalar normalizes text as a value of type t, and reports whether it is valid. "" means unset for every type.
func readScalar(text string, t value.Type) (string, bool) {
	switch {
	case text == "":
	case t == value.Int:
		n, err := strconv.Atoi(strings.TrimSpace(text))
		return strconv.Itoa(n), err == nil
	case t == value.Bool:
		text = strings.ToLower(strings.TrimSpace(text))
		if truth, ok := value.ParseSwitch(text); ok {
			return strconv.FormatBool(truth), true
		}
		truth, err := strconv.ParseBool(text) // databases and the kernel print 1 or t
		return strconv.FormatBool(truth), err == nil
	case t == value.Table:
		text = sortJSON(text)
		return text, strings.HasPrefix(text, "{")
	}
	return text, true
}

func toSet(items []string) []string {
	items = slices.DeleteFunc(items, func(item string) bool { return item == "" })
	slices.Sort(items)
	return slices.Compact(items)
}

// toItems converts a declared value to the normalized form that state uses.
func toItems(v any, p program.Property) []string {
	if entries, isMap := v.(value.Map); isMap && p.IsLines {
		return toSet(toLines(entries))
	}
	list, isList := v.([]any)
	if !isList {
		text, _ := readScalar(toText(v), p.Type)
		return []string{text}
	}
	items := make([]string, len(list))
	for i, item := range list {
		var isScalar bool
		if items[i], isScalar = value.Text(item); !isScalar {
			items[i] = sortJSON(value.JSON(item))
		}
	}
	return toSet(items)
}

func refuseName(name string, properties []program.Property) error {
	known := append([]string{propertyEnsure}, sayings...)
	for _, p := range properties {
		known = append(known, p.Name)
	}
	advice := "declare it under vars in type.yaml, or do not print it"
	if strings.HasPrefix(name, "@") {
		advice = "the names with @ are " + strings.Join(sayings, ", ")
	}
	if near := spelling.Suggest(name, known); near != "" {
		advice = fmt.Sprintf("did you mean %q?", near)
	}
	return fmt.Errorf("it printed the unknown name %q: %s", value.Short(name), advice)
}
