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

// listLine is one line of the output of list. No error about it quotes a value, which may be a secret.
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

// lines is a list of strings. A shell may print it as one string, with an item in each line.
type lines []string

// UnmarshalJSON reads both forms.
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

// addLine adds an object, or what the type says of itself.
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
	if misfit != "" { // one odd object must not hide the others
		l.found.Notes = append(l.found.Notes, fmt.Sprintf("%q cannot be declared: the type does not take its %s", r.hide(r.Name), misfit))
		return nil
	}
	o := model.Listed{Object: r.identify(), Name: r.Name, Paths: line.Paths, Files: line.Files, Packages: line.Packages, Notes: line.Notes, HasData: line.Data}
	o.IsOwnable = l.Prune && findProperty(l.Properties, "own").Name == ""
	o.Properties, o.Secrets = l.shorten(r)
	l.found.Objects, l.aliases = append(l.found.Objects, o), append(l.aliases, line.Aliases)
	return nil
}

// readListed returns the resource that declares the object of a line, with the defaults of the type.
func (k *kind) readListed(line listLine) (*resource, error) {
	printed, err := k.readProperties(line.Properties)
	if err != nil {
		return nil, err
	}
	r := &resource{kind: k, Instance: program.Instance{Name: line.Name}}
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
	_ = json.Unmarshal(text, &raw) // readValues has read it, but takes null for an empty string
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

// findDefault returns the value that the type gives a property, or nil.
func (r *resource) findDefault(p program.Property) any {
	rule := r.Lister.Rules[p.Name]
	if rule.IsName {
		return r.Name
	}
	v, _ := convert(rule.Default, p)
	return v
}

// convert returns a value in the type of its property. A string may stand for a number, a boolean or a list.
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

// findMisfit names the first property whose value a manifest cannot have, or returns "".
func (r *resource) findMisfit() string {
	for _, p := range r.listProperties() {
		rule := r.Lister.Rules[p.Name]
		v, ok := r.valueOf(p.Name)
		isRefused := func(text string) bool {
			return strings.ContainsRune(text, utf8.RuneError) || // in the place of bytes that were not UTF-8
				p.Name == propertyName && strings.Contains(text, "\n") ||
				rule.Pattern != nil && !rule.Pattern.MatchString(text) || rule.Choices != nil && !slices.Contains(rule.Choices, text)
		}
		if ok && slices.ContainsFunc(toItems(v, p), isRefused) {
			return p.Name
		}
	}
	return ""
}

// shorten returns the properties that a declaration has to give, and the secret ones among them.
// A default of the type stays where the manifest has another one.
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
