package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// Explain returns an explanation of a type, a key of the manifest or a property, with or
// without its type: "exec", "parallel", "exec.creates", "creates". For "" it explains
// manifests in general. The error for an unknown name suggests a known one.
func Explain(types []model.Type, path string) (string, error) {
	if path == "" {
		return explainManifest(types), nil
	}
	name, property, dotted := strings.Cut(path, ".")
	for i := range types {
		if types[i].Name != name {
			continue
		}
		v := NewVocabulary(&types[i])
		if !dotted {
			return explainType(v), nil
		}
		if p := v.ByName[property]; p != nil {
			return explainProperty(path, p, v.Name), nil
		}
		return "", errorUnknown(fmt.Sprintf("%s has no property %q", name, property), name+".", Near(property, v.Words, propertySynonyms))
	}
	var words []string
	for _, known := range Explained(types) {
		words = append(words, known.Name[strings.LastIndexByte(known.Name, '.')+1:])
	}
	if dotted && Find(Keys, name) == nil { // the text of a key has the keys of its map
		return "", errorUnknown(fmt.Sprintf("no type is called %q", name), "", Near(name, words, typeSynonyms))
	}
	if text := explainWord(types, name); text != "" {
		return text, nil
	}
	meant := cmp.Or(Near(name, words, typeSynonyms), Near(name, words, propertySynonyms))
	return "", errorUnknown(fmt.Sprintf("no type, key or property is called %q", name), "", meant)
}

// explainWord explains the key of a manifest and the properties that have a name. When
// several types have such a property, it lists them. It returns "" for an unknown name.
func explainWord(types []model.Type, name string) string {
	var parts []string
	if p := cmp.Or(Find(Keys, name), Find(CCMKeys, name)); p != nil {
		parts = append(parts, explainProperty(name+": a key of the manifest", p, ""))
	}
	if at := slices.IndexFunc(QuestionKeys, func(k QuestionKey) bool { return k.Name == name }); at >= 0 {
		var b strings.Builder
		b.WriteString("Properties of " + QuestionKeys[at].Noun + "\n\n")
		writeList(&b, QuestionKeys[at].Properties)
		parts = append(parts, b.String())
	}
	if keys := map[string][]model.Property{"hosts": HostsProperties, "access": AccessProperties}[name]; keys != nil {
		var b strings.Builder
		b.WriteString("Keys of the map\n\n")
		writeList(&b, keys)
		parts = append(parts, b.String())
	}
	if p := Find(model.Common, name); p != nil {
		return strings.Join(append(parts, explainProperty(name+": a property of every type", p, "TYPE")), "\n")
	}
	var list []model.Property
	for i := range types {
		if p := Find(types[i].Properties, name); p != nil {
			list = append(list, *p)
			list[len(list)-1].Name = types[i].Name
		}
	}
	switch len(list) {
	case 0:
	case 1:
		t := list[0].Name
		list[0].Name = name
		parts = append(parts, explainProperty(t+"."+name, &list[0], t))
	default:
		var b strings.Builder
		fmt.Fprintf(&b, "%s: a property of these types\n\n", name)
		writeList(&b, list)
		fmt.Fprintf(&b, "\nMore: settle explain %s.%s\n", list[0].Name, name)
		parts = append(parts, b.String())
	}
	return strings.Join(parts, "\n")
}

// Explained returns every name that Explain knows, with its meaning: the types,
// the keys of a manifest, and the properties as TYPE.PROPERTY.
func Explained(types []model.Type) []model.Property {
	var all []model.Property
	for i := range types {
		all = append(all, model.Property{Name: types[i].Name, Meaning: types[i].Meaning})
	}
	for _, list := range [][]model.Property{Keys, CCMKeys} {
		for _, p := range list {
			if Find(all, p.Name) == nil { // the key of the manifest stands for both
				all = append(all, p)
			}
		}
	}
	for i := range types {
		v := NewVocabulary(&types[i])
		for _, word := range v.Words {
			p := *v.ByName[word]
			p.Name = v.Name + "." + word
			all = append(all, p)
		}
	}
	return all
}

// ListEffectiveKeys returns Keys without `edition` and `hold`, which have only one valid value.
func ListEffectiveKeys() []model.Property {
	return slices.DeleteFunc(slices.Clone(Keys), func(key model.Property) bool { return key.Name == "edition" || key.Name == "hold" })
}

func errorUnknown(message, prefix, meant string) error {
	if meant == "" {
		return fmt.Errorf("%s: %s lists them", message, strings.TrimSpace("settle explain "+strings.TrimSuffix(prefix, ".")))
	}
	return fmt.Errorf("%s; did you mean %q?", message, prefix+meant)
}

func explainManifest(types []model.Type) string {
	var b strings.Builder
	b.WriteString(`A manifest declares the state of one machine in YAML:

  name: web
  resources:
    - package:
        - nginx: {}
    - file:
        - /etc/nginx/conf.d/app.conf: {source: app.conf, require: package#nginx}
    - service:
        - nginx: {subscribe: file#/etc/nginx/conf.d/app.conf}

settle applies resources from top to bottom, each after its dependencies. A
reference is TYPE#NAME. A manifest can also be just the list under resources.

Keys of a manifest

`)
	writeList(&b, ListEffectiveKeys())
	b.WriteString("\nTypes\n\n")
	var list []model.Property
	for _, t := range types {
		list = append(list, model.Property{Name: t.Name, Meaning: t.Meaning})
	}
	writeList(&b, list)
	b.WriteString("\nMore: settle explain TYPE, settle explain TYPE.PROPERTY, settle explain KEY\n")
	return b.String()
}

func explainType(v *Vocabulary) string {
	var b strings.Builder
	for _, line := range model.Wrap(v.Name+": "+v.Meaning, 78) {
		b.WriteString(line + "\n")
	}
	writeParagraphs(&b, v.More, "")
	b.WriteString("\n" + FormatExample(v.Type) + "\n")
	b.WriteString("\nProperties\n\n")
	writeList(&b, v.Properties)
	var common []string
	for _, p := range model.Common {
		if Find(v.Properties, p.Name) == nil {
			common = append(common, p.Name)
		}
	}
	writeParagraphs(&b, "Like every type, it also takes "+strings.Join(common, ", ")+".", "")
	fmt.Fprintf(&b, "\nMore: settle explain %s.PROPERTY\n", v.Name)
	return b.String()
}

// indented returns a property with its example, as a manifest would show it.
func indented(p model.Property, margin string) string {
	if !strings.Contains(p.Example, "\n") {
		return margin + p.Name + ": " + p.Example
	}
	return margin + p.Name + ":\n" + margin + "  " + strings.ReplaceAll(p.Example, "\n", "\n"+margin+"  ")
}

// writeList writes a property in each line, with its choices and its default.
func writeList(b *strings.Builder, properties []model.Property) {
	width := 0 // of the names
	for _, p := range properties {
		width = max(width, len(p.Name))
	}
	for _, p := range properties {
		var values []string
		if len(p.Choices) > 1 {
			values = append(values, Either(p.Choices))
		}
		if p.Required {
			values = append(values, "required")
		}
		if p.Default != "" {
			values = append(values, "default: "+p.Default)
		}
		text := p.Meaning
		if len(values) > 0 {
			text += " (" + strings.Join(values, "; ") + ")"
		}
		name := p.Name
		for _, line := range model.Wrap(text, 76-width) {
			fmt.Fprintf(b, "  %-*s  %s\n", width, name, line)
			name = ""
		}
	}
}

// explainProperty explains a property of a type, or a key of the manifest with the type "".
func explainProperty(title string, p *model.Property, of string) string {
	var b strings.Builder
	b.WriteString(title + "\n\n")
	for _, line := range model.Wrap(sentence(p.Meaning), 76) {
		b.WriteString("  " + line + "\n")
	}
	writeParagraphs(&b, p.More, "  ")
	b.WriteString("\n  value    " + indentedBelow(valueOf(p), "           ") + "\n")
	if p.Required {
		b.WriteString("  default  none: it is required\n")
	}
	if p.Default != "" {
		b.WriteString("  default  " + indentedBelow(p.Default, "           ") + "\n")
	}
	b.WriteString("\n")
	margin := "  "
	if of != "" {
		fmt.Fprintf(&b, "  - %s:\n      - NAME:\n", of)
		margin = "          "
	}
	b.WriteString(indented(*p, margin) + "\n")
	return b.String()
}

// writeParagraphs writes text that has an empty line between its paragraphs.
func writeParagraphs(b *strings.Builder, text, margin string) {
	for _, paragraph := range strings.Split(text, "\n\n") {
		if paragraph == "" {
			continue
		}
		b.WriteString("\n")
		for _, line := range model.Wrap(paragraph, 78-len(margin)) {
			b.WriteString(margin + line + "\n")
		}
	}
}

// valueOf describes in a few words the values that a property may have.
func valueOf(p *model.Property) string {
	if p.Kind == model.Choice {
		return Either(p.Choices)
	}
	return p.Kind.String()
}

// sentence returns a meaning as a sentence: with a capital and a full stop.
func sentence(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:] + "."
}

// indentedBelow wraps a text to 80 columns. All lines but the first begin with indent.
func indentedBelow(text, indent string) string {
	return strings.Join(model.Wrap(text, 80-len(indent)), "\n"+indent)
}
