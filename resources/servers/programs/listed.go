package programs

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
)

// listLine is one line of `list` output. Errors about it must not quote values, which may be secrets.
type listLine struct {
	Name       string          `json:"name"`
	Properties json.RawMessage `json:"properties"`
	Paths      lines           `json:"paths"`
	Files      lines           `json:"files"`
	Packages   lines           `json:"packages"`
	Notes      lines           `json:"notes"`
	Aliases    lines           `json:"aliases"`
	Data       bool            `json:"data"`
}

// lines is a list of strings. A shell script may print it as one newline-separated string.
type lines []string

// UnmarshalJSON accepts an array or a newline-separated string.
func (l *lines) UnmarshalJSON(data []byte) error {
	var text string
	if json.Unmarshal(data, &text) != nil {
		return json.Unmarshal(data, (*[]string)(l))
	}
	*l = splitLines(text)
	return nil
}

func splitLines(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return c == '\n' })
}

func parseListLine(text []byte) (line listLine, err error) {
	if !json.Valid(text) || text[0] != '{' {
		return line, errors.New("it is not one JSON object: send other output to standard error")
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	err = d.Decode(&line)
	wrong, isWrong := errors.AsType[*json.UnmarshalTypeError](err)
	switch {
	case isWrong:
		return line, fmt.Errorf("%s cannot be a JSON %s", wrong.Field, wrong.Value)
	case err != nil:
		return line, fmt.Errorf("%s: the keys are name, properties, paths, files, packages, notes, aliases and data", strings.TrimPrefix(err.Error(), "json: "))
	case slices.ContainsFunc(slices.Concat(line.Paths, line.Files), func(name string) bool { return !path.IsAbs(name) }):
		return line, errors.New("it has a relative path: print absolute paths")
	case line.Name == "" && (line.Data || len(line.Properties)+len(line.Files)+len(line.Packages)+len(line.Aliases) > 0):
		return line, errors.New("it has no name, so it can only have paths and notes")
	}
	line.Notes = hideCredentials(line.Notes)
	return line, nil
}

// addLine parses one line of `list` output: an object, or, without a name, paths and notes for the whole type.
func (l *listing) addLine(text []byte) error {
	text = bytes.TrimSpace(text)
	if len(text) == 0 {
		return nil
	}
	line, err := parseListLine(text)
	if err != nil {
		return err
	}
	if line.Name == "" {
		l.found.Paths, l.found.Notes = append(l.found.Paths, line.Paths...), append(l.found.Notes, line.Notes...)
		return nil
	}
	r, err := l.readListed(line)
	if err != nil {
		return err
	}
	misfit := r.findMisfit()
	if misfit != "" { // only a note, so that the other objects are still listed
		l.found.Notes = append(l.found.Notes, fmt.Sprintf("%q cannot be declared: the type does not take its %s", r.hide(r.Name), misfit))
		return nil
	}
	o := model.Listed{Object: r.identify(), Name: r.Name, Paths: line.Paths, Files: line.Files, Packages: line.Packages, Notes: line.Notes, HasData: line.Data}
	o.IsOwnable = l.Prune && findProperty(l.Properties, "own").Name == ""
	o.Properties, o.Secrets = l.shorten(r)
	l.found.Objects, l.aliases = append(l.found.Objects, o), append(l.aliases, line.Aliases)
	return nil
}

// readListed converts a line of `list` output into a resource, filling in the type's defaults.
func (k *kind) readListed(line listLine) (*resource, error) {
	printed, err := k.readProperties(line.Properties)
	if err != nil {
		return nil, err
	}
	r := &resource{kind: k, Name: line.Name}
	for _, p := range k.Properties {
		rule := k.Lister.Rules[p.Name]
		v, _ := printed.At(p.Name)
		if v == nil {
			v = r.findDefault(p)
		}
		if v == nil && (rule.IsRequired || rule.IsComputed && slices.Contains(k.Identity, p.Name)) {
			return nil, fmt.Errorf("it did not print the property %s", p.Name)
		}
		if v == nil {
			continue
		}
		v, ok := convert(v, p)
		if !ok {
			return nil, fmt.Errorf("the value that it printed for %s is not %s", p.Name, p.Type)
		}
		r.Values = append(r.Values, value.Entry{Key: p.Name, Value: v})
	}
	return r, nil
}

func (k *kind) readProperties(text json.RawMessage) (value.Map, error) {
	printed, err := readValues(text)
	if err != nil && text != nil {
		return nil, errors.New("properties is not a JSON object")
	}
	var raw map[string]*json.RawMessage
	_ = json.Unmarshal(text, &raw) // parse again to find nulls, which readValues treats as ""
	printed = slices.DeleteFunc(printed, func(e value.Entry) bool { return raw[e.Key] == nil })
	for _, e := range printed {
		switch {
		case e.Key == propertyEnsure && toText(e.Value) != "present":
			return nil, errors.New("its ensure is not present: print only the objects that exist")
		case e.Key != propertyEnsure && findProperty(k.Properties, e.Key).Name == "":
			return nil, refuseName(e.Key, k.Properties)
		}
	}
	return printed, nil
}

// findDefault returns the type's default for p, or nil.
func (r *resource) findDefault(p program.Property) any {
	rule := r.Lister.Rules[p.Name]
	if rule.IsName {
		return r.Name
	}
	v, _ := convert(rule.Default, p)
	return v
}

// convert converts v to the type of p. A string is parsed as a number, boolean or list if needed.
func convert(v any, p program.Property) (converted any, ok bool) {
	text, isScalar := value.Text(v)
	switch {
	case p.Type == "" || !isScalar:
		return v, p.Type == "" || value.TypeOf(v) == p.Type
	case p.Type == value.List:
		return toList(splitLines(text)), true
	case p.Type == value.String:
		return text, true
	}
	text, ok = readScalar(text, p.Type)
	converted = value.ParsePlain(text)
	return converted, ok && value.TypeOf(converted) == p.Type
}

// findMisfit returns the first property whose value would be invalid in a manifest, or "".
func (r *resource) findMisfit() string {
	for _, p := range r.listProperties() {
		rule := r.Lister.Rules[p.Name]
		v, ok := r.valueOf(p.Name)
		isRefused := func(text string) bool {
			return strings.ContainsRune(text, utf8.RuneError) || // the output was not valid UTF-8
				p.Name == propertyName && strings.Contains(text, "\n") ||
				rule.Pattern != nil && !rule.Pattern.MatchString(text) || rule.Choices != nil && !slices.Contains(rule.Choices, text)
		}
		if ok && slices.ContainsFunc(toItems(v, p), isRefused) {
			return p.Name
		}
	}
	return ""
}

// shorten returns the properties that a declaration must spell out, and the names of the secret ones. It drops values equal
// to the type's default, unless the manifest's `defaults` set that property.
func (l *listing) shorten(r *resource) (properties json.RawMessage, secrets []string) {
	given := value.Map{}
	for _, e := range r.Values {
		p := findProperty(l.Properties, e.Key)
		usual := r.findDefault(p)
		_, isInherited := l.inherited.At(p.Name)
		if usual != nil && toText(usual) == toText(e.Value) && !isInherited {
			continue
		}
		given = append(given, e)
		if p.Secret {
			secrets = append(secrets, p.Name)
		}
	}
	return json.RawMessage(value.JSON(given)), secrets
}
