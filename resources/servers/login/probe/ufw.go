package probe

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// ufwChain matches a user-defined ufw rule in iptables-save output, with its packet count.
var ufwChain = model.Pattern(`(?m)^\[(\d+):\d+\] -A (ufw6?-user-input) (.*)`)

func readUFWRules(chain string) string {
	file := "/etc/ufw/user.rules"
	if strings.HasPrefix(chain, "ufw6") {
		file = "/etc/ufw/user6.rules"
	}
	text, _ := os.ReadFile(file) // on error, the rule is reported in iptables syntax
	return string(text)
}

// findUFWRule identifies the ufw rule that accepted a packet. ufw's rules file lists the iptables rules in kernel order,
// each below a "tuple" comment with the original ufw rule.
func findUFWRule(counted string, readRules func(chain string) string) (_ model.Advice, isFound bool) {
	loaded := ufwChain().FindAllStringSubmatch(counted, -1)
	at := slices.IndexFunc(loaded, func(rule []string) bool {
		return rule[1] != "0" && strings.HasSuffix(strings.ToLower(rule[3]), "accept")
	})
	if at < 0 {
		return model.Advice{}, false
	}
	var told []string
	tuple, chain := "", loaded[at][2]
	for line := range strings.Lines(readRules(chain)) {
		if rest, isTuple := strings.CutPrefix(line, "### tuple ### "); isTuple {
			tuple, _, _ = strings.Cut(rest, " comment=")
		} else if strings.HasPrefix(line, "-A "+chain+" ") {
			told = append(told, tuple)
		}
	}
	if len(told) != len(loaded) { // the file and the kernel are out of sync
		return model.Advice{}, false
	}
	return describeTuple(strings.Fields(told[at]))
}

// describeTuple describes a ufw rule, given the fields "ACTION PROTOCOL PORT TO SOURCE_PORT FROM [PROFILE SOURCE_PROFILE]
// in[_INTERFACE]".
func describeTuple(words []string) (_ model.Advice, isValid bool) {
	if len(words) != 7 && len(words) != 9 {
		return model.Advice{}, false
	}
	action, _, _ := strings.Cut(words[0], "_") // the suffix is the logging option
	protocol, port, to, from := words[1], words[2], words[3], words[5]
	if len(words) == 9 && words[6] != "-" {
		protocol, port = "any", strings.ReplaceAll(words[6], "%20", " ")
	}
	_, device, _ := strings.Cut(words[len(words)-1], "_")
	name, properties := []string{action, "in"}, []string{}
	for _, p := range []struct{ property, value, word string }{
		{"action", action, ""}, {"interface", device, "on "}, {"from", from, "from "}, {"to", to, "to "}, {"port", port, ""}, {"protocol", protocol, ""},
	} {
		if slices.Contains([]string{"", "any", "allow", "0.0.0.0/0", "::/0"}, p.value) {
			continue
		}
		properties = append(properties, p.property+": "+strconv.Quote(p.value))
		if p.word != "" {
			name = append(name, p.word+p.value)
		}
	}
	service := strings.TrimSuffix(strings.TrimSuffix(port+"/"+protocol, "/any"), "any")
	rule := strconv.Quote(strings.TrimSpace(strings.Join(append(name, service), " ")))
	return model.Advice{
		Message: "through the rule " + rule + " of ufw",
		Suggestion: fmt.Sprintf("limit that rule in the manifest, or if the manifest lacks it, add: - ufw_rule: [%s: {%s}]",
			rule, strings.Join(append(properties, "ensure: absent"), ", ")),
	}, true
}
