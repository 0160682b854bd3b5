package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// This file converts the Ansible modules for packages and system settings.

// drop discards the resources of a task that is unnecessary in settle, and records why.
func (c *conversion) drop(reason string) {
	c.main, c.entries = nil, nil
	c.remark(reason)
}

func convertPackage(c *conversion) {
	e, upgrade, file := c.main, c.text("upgrade"), c.text("deb")
	switch isNo := upgrade == "" || isSameWord(upgrade, "false"); {
	case !isNo:
		c.convertUpgrade(upgrade)
	case c.truth(false, "autoremove") && e.get("package") == nil || c.truth(false, "autoremove") && e.get("ensure") != nil:
		c.decide("settle removes unused packages only in an upgrade: write an upgrade with autoremove, or a command")
	case strings.Contains(c.guess(file), "://"):
		c.decide("a package from a URL needs its checksum: write source and checksum")
	case file != "":
		e.set("source", str(file))
	case e.get("package") == nil:
		c.drop("settle updates the package index when it needs to.")
	default:
		c.convertNames()
	}
}

func (c *conversion) convertNames() {
	e := c.main
	if n := e.get("package"); n.Kind == yaml.ScalarNode && !ansiblecfg.IsTemplate(n.Value) && strings.ContainsAny(n.Value, ",=") {
		e.set("package", list())
		for name := range strings.SplitSeq(n.Value, ",") {
			e.get("package").Content = append(e.get("package").Content, str(strings.TrimSpace(name)))
		}
	}
	c.joinLoop()
	c.addRelease(c.text("default_release"))
	if c.truth(false, "autoremove") {
		c.remark("settle does not remove the packages that are no longer needed.")
	}
	if ansiblecfg.IsTemplate(e.text("ensure")) && c.truth(false, "purge") {
		c.decide("Jinja computes its state, and purge is a state of its own: let ensure give purged in place of absent")
	}
	switch e.text("ensure") {
	case "absent":
		if e.unset("recommends"); c.truth(false, "purge") {
			e.set("ensure", str("purged"))
		}
	case "latest":
		if seconds, err := strconv.Atoi(c.text("cache_valid_time")); err == nil && seconds > 0 {
			e.set("update", str(fmt.Sprint(seconds, "s")))
		} else if c.updatesIndex {
			e.set("update", str("1h"))
		}
	}
}

// joinLoop turns a loop over package names into a single `package` resource, installed in one transaction.
func (c *conversion) joinLoop() {
	rest := *c.Task
	rest.Arguments = slices.DeleteFunc(slices.Clone(c.Arguments), func(p playbook.Pair) bool { return p.Value == c.Argument("name", "pkg", "package") })
	names := slices.Concat(listRead(&rest), listNamesInCode(strings.Join(c.When, " ")))
	code, _ := wholeExpression(c.main.text("package"))
	if c.loop == nil || code != "item" || slices.Contains(names, "item") || c.guards != nil {
		return
	}
	if c.IgnoreErrors == "" && c.Keyword("failed_when") == nil && c.Keyword("loop_control") == nil { // otherwise items must be able to fail separately
		c.main.set("package", c.loop)
		c.loop = nil
	}
}

// addRelease converts `default_release` by appending "/suite" to each package name. suite may be "".
func (c *conversion) addRelease(suite string) {
	names := listTerms(c.main.get("package"))
	mayBeList := func(n *yaml.Node) bool { _, isWhole := wholeExpression(n.Value); return isWhole && c.loop == nil }
	switch {
	case suite == "":
	case slices.ContainsFunc(names, mayBeList) || strings.Contains(suite, "omit") || c.guess(suite) == "":
		c.limit(suite, "", "settle has no default_release: write each name as NAME/SUITE")
	default:
		for _, n := range names {
			*n = *str(n.Value + "/" + suite)
		}
	}
}

func (c *conversion) convertUpgrade(kind string) {
	hasNames := c.main.get("package") != nil
	c.main, c.entries = nil, nil
	e := c.addNamed("upgrade", "all")
	switch {
	case hasNames || ansiblecfg.IsTemplate(kind):
		c.decide("its upgrade is computed, or stands beside names: write an upgrade")
	case kind == "dist" || kind == "full":
		e.set("removals", word("true"))
	}
	if c.truth(false, "autoremove") {
		e.set("autoremove", word("true"))
	}
	if c.updatesIndex {
		e.set("update", str("1h"))
	}
}

func convertRepository(c *conversion) {
	if strings.HasPrefix(c.guess(c.main.name), "ppa:") {
		c.decide("a PPA needs the fingerprint of its key: write a repository with url and fingerprint, and remove Ansible's file of it")
	}
	c.main.set("ansible", word("true"))
}

func convertSelection(c *conversion) {
	switch selection := c.text("selection"); selection {
	case "hold", "install":
		c.main.set("hold", word(fmt.Sprint(selection == "hold")))
		c.remark("settle also installs the package if it is missing.")
	default:
		c.decide("settle selects a package only with hold")
	}
}

func convertAnswer(c *conversion) {
	e, answer := c.main, c.Argument("value", "answer")
	switch {
	case answer == nil || answer.Kind != yaml.ScalarNode:
		c.decide("it has no value, or a list: write the answer as one text")
	case e.text("kind") == "password":
		e.unset("kind")
		e.set("password", str(answer.Value))
	case e.text("kind") == "boolean" && !ansiblecfg.IsTemplate(answer.Value):
		truth, _ := playbook.ReadTruth(answer.Value)
		e.set("value", str(fmt.Sprint(truth)))
	default:
		e.set("value", c.fit("debconf", "value", answer))
	}
}

func convertPip(c *conversion) {
	e, names := c.main, c.Argument("name")
	if version := c.text("version"); version != "" && playbook.TextOf(names) != "" && !strings.Contains(version, "omit") {
		names = str(names.Value + "==" + version)
	} else if version != "" {
		c.decide("its version may be omitted, or is for several names: write NAME==VERSION")
	}
	if names != nil {
		e.set("packages", clone(names))
	}
	if e.get("virtualenv") == nil {
		e.set("system", word("true"))
	}
	if c.text("state") == "latest" {
		e.set("upgrade", word("true"))
	}
	if options := c.text("extra_args"); ansiblecfg.IsTemplate(options) || strings.ContainsAny(options, `"'`) {
		c.decide("its extra_args are computed or quoted: list them under options")
	} else if options += choose(c.truth(false, "break_system_packages"), " --break-system-packages", ""); options != "" {
		e.set("options", oneOrList(strings.Fields(options), yaml.FlowStyle))
	}
	if c.user != "" {
		e.set("user", str(c.user))
	}
	c.user = ""
}

var omitsByDefault = model.Pattern(`\b(default|d)\(omit\)`)

func convertJob(c *conversion) {
	e := c.main
	var fields []string
	for _, names := range [][]string{{"minute"}, {"hour"}, {"day", "dom"}, {"month"}, {"weekday", "dow"}} {
		field := omitsByDefault().ReplaceAllString(cmp.Or(c.text(names...), "*"), "default('*')")
		if n := c.Argument(names...); n != nil && n.Style == 0 && len(field) > 1 && strings.Trim(field, "01234567") == "" && field[0] == '0' {
			value, _ := strconv.ParseInt(field, 8, 64) // YAML reads it as an octal number
			field = strconv.FormatInt(value, 10)
		}
		fields = append(fields, field)
	}
	schedule, special := strings.Join(fields, " "), c.text("special_time")
	if strings.Contains(schedule, "omit") || c.Argument("name") == nil {
		c.decide("it has no name, or a part of its schedule may be omitted: write the name and the whole schedule")
	}
	if code, isWhole := wholeExpression(special); isWhole && strings.Contains(code, "omit") {
		schedule = "{% if " + enclose(code) + " != omit %}@" + special + "{% else %}" + schedule + "{% endif %}"
	} else if special != "" {
		schedule = "@" + special
	}
	if e.text("ensure") != "absent" {
		e.set("schedule", str(schedule))
	}
	if c.user != "" && e.get("user") == nil {
		e.set("user", str(c.user))
	}
	c.user = ""
	e.set("ansible", word("true"))
}

func convertKernelSetting(c *conversion) {
	if value := c.main.text("value"); value == "True" || value == "False" {
		c.main.set("value", str(map[string]string{"True": "1", "False": "0"}[value]))
	}
	if c.main.get("file") == nil {
		c.main.set("file", str("/etc/sysctl.conf"))
	}
}

func convertMount(c *conversion) {
	switch {
	case c.main.text("fstype") == "swap":
		c.decide("the name of swap space is its device or file, and settle also turns it on: write a mount with fstype: swap")
	case c.text("state") == "present":
		c.main.set("mounted", word("false"))
	}
}

func convertTimezone(c *conversion) {
	c.remark("settle also corrects /etc/timezone. With systemd, Ansible may have left it alone.")
}

func convertKernelModule(c *conversion) {
	if c.text("persistent") != "present" {
		c.remark("settle also loads the module at boot, so the first apply writes a file for that.")
	}
}

// convertFirewall converts a ufw task to a rule, the firewall settings, or both.
func convertFirewall(c *conversion) {
	if c.Argument("rule") != nil {
		c.convertFirewallRule()
	}
	if c.Argument("state", "default", "policy", "logging") == nil {
		return
	}
	e, state := c.addNamed("ufw", "firewall"), c.text("state")
	if policy := c.text("default", "policy"); policy != "" {
		direction := cmp.Or(c.text("direction"), "incoming")
		e.set(cmp.Or(map[string]string{"in": "incoming", "out": "outgoing"}[direction], direction), str(policy))
	}
	if level := c.text("logging"); level != "" {
		if truth, isSwitch := playbook.ReadTruth(level); isSwitch {
			level = choose(truth, "low", "off")
		}
		e.set("logging", str(level))
	}
	isEnabling := func(t *playbook.Task) bool {
		isNarrower := slices.ContainsFunc(t.When, func(condition string) bool { return !slices.Contains(c.When, condition) })
		return t.Module == "ufw" && playbook.TextOf(t.Argument("state")) == "enabled" && !isNarrower
	}
	switch {
	case ansiblecfg.IsTemplate(c.text("direction")) && c.Argument("rule") == nil:
		c.decide("Jinja computes its direction: write incoming, outgoing and routed in a ufw that is called firewall, as the others are")
	case state == "disabled" || state == "enabled":
		e.set("enabled", word(fmt.Sprint(state == "enabled")))
	case state != "" || !slices.ContainsFunc(c.draft.Tasks, isEnabling):
		c.decide("a ufw says whether the firewall is on, and cannot reset or reload it: write a ufw with enabled")
	}
}

func (c *conversion) convertFirewallRule() {
	e := c.add("ufw_rule")
	for _, names := range [][]string{
		{"action", "rule"},
		{"port", "to_port", "port", "name", "app"},
		{"protocol", "proto", "protocol"},
		{"from", "from_ip", "from", "src"},
		{"to", "to_ip", "dest", "to"},
		{"direction", "direction"},
		{"interface", "interface", "if"},
		{"comment", "comment"},
	} {
		if n := c.Argument(names[1:]...); n != nil {
			e.set(names[0], c.fit("ufw_rule", names[0], n))
		}
	}
	if short := map[string]string{"incoming": "in", "outgoing": "out"}[e.text("direction")]; short != "" {
		e.set("direction", str(short))
	}
	if c.truth(false, "delete") {
		e.set("ensure", str("absent"))
	}
	if action := e.text("action"); action != "allow" {
		c.remark("settle puts the narrower or the stricter of two rules first. Ansible kept the order of the tasks.")
	}
}

// convertCompose names the resource as Docker Compose names the project: by default, after its directory.
func convertCompose(c *conversion) {
	dir := strings.TrimSuffix(c.text("project_src"), "/")
	name := dir[strings.LastIndexByte(dir, '/')+1:]
	if code, ok := toExpression(str(dir)); ok && strings.Contains(name, "}}") {
		name = "{{ " + code + " | basename | lower | regex_replace('[^a-z0-9_-]', '') }}"
	} else {
		name = notInProjectName().ReplaceAllString(strings.ToLower(name), "")
	}
	if c.rename(str(cmp.Or(c.text("project_name"), name))); c.Argument("project_name") == nil {
		c.remark("If the file of Compose has a name, write that as the name of this resource.")
	}
	c.checkPath("directory")
}

var notInProjectName = model.Pattern(`[^a-z0-9_-]`)
