package sshkeys

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// flags are the options without a value, as in sshd(8).
var flags = []string{
	"restrict", "cert-authority", "agent-forwarding", "no-agent-forwarding", "port-forwarding", "no-port-forwarding", "pty", "no-pty",
	"touch-required", "no-touch-required", "user-rc", "no-user-rc", "verify-required", "no-verify-required", "x11-forwarding", "no-x11-forwarding",
}

// valued are the options with a value, each with an example and the form that sshd accepts.
var valued = map[string]struct {
	example string
	form    func(string) bool
	once    bool
}{
	"command":     {example: "/usr/bin/backup", once: true},
	"from":        {example: "192.0.2.0/24", form: hasWholeNetworks, once: true},
	"principals":  {example: "ana", once: true},
	"environment": {example: "NAME=value", form: matches(`^\w+=`)},
	"expiry-time": {example: "20301231", form: matches(`(?i)^\d{4}(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])(\d{4}(\d\d)?)?(Z|UTC)?$`)},
	"permitopen":  {example: "db:5432", form: matches(`^(\[.*\]|[^:/]*)[:/](\*|[1-9]\d*|[a-z][\w-]*)$`)},
	"permitlisten": {
		example: "localhost:8080", form: matches(`^((\[.*\]|[^:/]*)[:/])?(\*|[1-9]\d*|[a-z][\w-]*)$`),
	},
	"tunnel": {example: "0", form: matches(`(?i)^(\d+|any)$`)},
}

func matches(expression string) func(string) bool {
	pattern := model.Pattern(expression)
	return func(value string) bool { return pattern().MatchString(value) }
}

// hasWholeNetworks reports whether no CIDR network in a list has host bits set.
func hasWholeNetworks(list string) bool {
	return !slices.ContainsFunc(strings.Split(list, ","), func(item string) bool {
		network, err := netip.ParsePrefix(strings.TrimPrefix(item, "!"))
		return err == nil && network != network.Masked()
	})
}

// option matches the first option of a list: its name, an equals sign, and its value with quotes.
var option = model.Pattern(`^([^=,]*)(?:(=)("(?:\\"|[^"])*"|[^,]*))?`)

// checkOptions returns an error if sshd would ignore a key with these options.
func checkOptions(options string) error {
	var seen []string
	for options != "" {
		m := option().FindStringSubmatch(options)
		name, rest := strings.ToLower(m[1]), options[len(m[0]):]
		if err := checkOption(name, m[2] != "", m[3]); err != nil {
			return err
		}
		if valued[name].once && slices.Contains(seen, name) {
			return model.NewAdvice("sshd ignores a key that has the option "+name+" twice", "write it once")
		}
		if rest != "" && rest[0] != ',' {
			return model.NewAdvice("sshd ignores a key with text after the value of "+name, `separate options with commas, and write \" for a quote in a value`)
		}
		seen, options = append(seen, name), strings.TrimPrefix(rest, ",")
	}
	if slices.Contains(seen, "principals") && !slices.Contains(seen, "cert-authority") {
		return model.NewAdvice("sshd ignores a key that has principals without cert-authority", "add cert-authority, or drop principals")
	}
	return nil
}

func checkOption(name string, hasValue bool, value string) error {
	want, needsValue := valued[name]
	example := fmt.Sprintf("write it as in %s=%q", name, want.example)
	switch isFlag := slices.Contains(flags, name) || name == ""; {
	case isFlag && hasValue:
		return model.NewAdvice("sshd ignores a key whose option "+name+" has a value", "write "+name+" alone")
	case isFlag:
		return nil
	case !needsValue:
		advice := "sshd(8) lists the options"
		if near := spelling.Suggest(name, slices.Concat(flags, slices.Sorted(maps.Keys(valued)))); near != "" {
			advice = fmt.Sprintf("did you mean %q?", near)
		}
		return model.NewAdvice(fmt.Sprintf("sshd ignores a key with the unknown option %q", name), advice)
	case len(value) < 2 || value[0] != '"' || value[len(value)-1] != '"':
		return model.NewAdvice("sshd ignores a key whose option "+name+" has no value in double quotes", example)
	case strings.HasPrefix(name, "permit") && (value == `"none"` || value == `"any"`): // valid only in sshd_config
		return model.NewAdvice("sshd ignores a key with "+name+"="+value, "write no-port-forwarding to allow none, or drop "+name+" to allow any")
	case want.form != nil && !want.form(value[1:len(value)-1]):
		return model.NewAdvice("sshd ignores a key with this value of "+name, example)
	}
	return nil
}
