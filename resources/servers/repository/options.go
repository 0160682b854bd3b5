package repository

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// field is a setting in a .sources or .repo file.
type field struct{ name, value string }

var (
	fieldName = model.Pattern(`^[A-Za-z][A-Za-z0-9_.-]*$`)
	// propertyOf maps lowercase field names to the manifest property that sets the field.
	propertyOf = map[string]string{
		"uris": "url", "baseurl": "url", "suites": "suites", "components": "components", "architectures": "architectures", "priority": "priority",
	}
	// keyFields are the fields that would override or disable the declared key.
	keyFields = []string{"signed-by", "trusted", "allow-insecure", "gpgkey", "gpgcheck", "pkg_gpgcheck"}
	// aptFields are the other fields in sources.list(5). apt ignores unknown fields.
	aptFields = []string{
		"Types", "Enabled", "Architectures-Add", "Architectures-Remove", "Languages", "Languages-Add", "Languages-Remove", "Targets",
		"Targets-Add", "Targets-Remove", "PDiffs", "By-Hash", "Allow-Insecure", "Allow-Weak", "Allow-Downgrade-To-Insecure", "Trusted",
		"Signed-By", "Check-Valid-Until", "Valid-Until-Min", "Valid-Until-Max", "Check-Date", "Date-Max-Future", "InRelease-Path",
		"Snapshot", "Include", "Exclude", "Description",
	}
)

func decodeOptions(b *model.Body) (options []field) {
	for _, pair := range b.Values["options"].Pairs {
		f, lower := field{pair.Key, strings.TrimSpace(pair.Value.Text)}, strings.ToLower(pair.Key)
		switch {
		case !fieldName().MatchString(f.name):
			b.RefuseAt(pair.Pos, "options", fmt.Sprintf("%q is not the name of a field", f.name), "write it as sources.list(5) or dnf.conf(5) does")
		case propertyOf[lower] != "":
			b.RefuseAt(pair.Pos, "options", f.name+" has a property of its own", "set "+propertyOf[lower])
		case b.Has("key") && slices.Contains(keyFields, lower):
			b.RefuseAt(pair.Pos, "options", f.name+" is given beside key", "drop one of them")
		case strings.ContainsFunc(f.value, unicode.IsControl):
			b.RefuseAt(pair.Pos, "options", "the value of "+f.name+" has a line break or a control character", "write it on one line")
		case entry{options: options}.hasOption(f.name):
			b.RefuseAt(pair.Pos, "options", f.name+" is given twice", "drop one of them")
		}
		options = append(options, f)
	}
	return options
}

func (e entry) option(name string) string {
	for _, f := range e.options {
		if strings.EqualFold(f.name, name) {
			return f.value
		}
	}
	return ""
}

func (e entry) hasOption(name string) bool { return e.option(name) != "" }

// formatFields formats the non-empty fields and the entry's `options`. An option overrides a field with the same name.
func (e entry) formatFields(separator string, fields ...field) string {
	fields = slices.DeleteFunc(fields, func(f field) bool { return e.hasOption(f.name) })
	var b strings.Builder
	for _, f := range append(fields, e.options...) {
		if f.value != "" {
			b.WriteString(f.name + separator + f.value + "\n")
		}
	}
	return b.String()
}

// warnOfOptions returns a warning for each option that apt would ignore.
func (e entry) warnOfOptions() (warnings []string) {
	for _, f := range e.options {
		isKnown := func(name string) bool { return strings.EqualFold(name, f.name) }
		if slices.ContainsFunc(aptFields, isKnown) || strings.HasPrefix(strings.ToLower(f.name), "x-") {
			continue
		}
		warning := "apt ignores the field " + f.name
		if near := spelling.Suggest(f.name, aptFields); near != "" {
			warning += fmt.Sprintf("; did you mean %q?", near)
		}
		warnings = append(warnings, warning)
	}
	return warnings
}
