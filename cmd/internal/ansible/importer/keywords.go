package importer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// This file converts the Ansible keywords common to all tasks.

// elsewhere maps unsupported keywords, which change where or how a task runs, to advice for the user.
var elsewhere = map[string]string{
	"delegate_to":     "settle runs a resource only on its own host: declare it for that host, or use before and after of the key hosts",
	"local_action":    "settle runs nothing on your machine: use before and after of the key hosts",
	"run_once":        "choose the host with a condition, such as inventory_hostname == groups['web'][0]",
	"become_flags":    "settle starts no login shell: drop the keyword, and import again; give a command what it needs under environment",
	"async":           "write a service for work in the background, or timeout for a long command",
	"module_defaults": "write them under defaults in the type",
}

// checkKeywords marks the task for a manual decision if one of its keywords cannot be converted.
func (c *conversion) checkKeywords() {
	switch {
	case c.actsElsewhere():
		c.question, c.isFollower = "", false // discard earlier reasons: the user must resolve this keyword first
		c.decide("it has " + c.Elsewhere + ": " + cmp.Or(elsewhere[c.Elsewhere], "settle runs all resources of a host through one login, as root"))
	case c.Node != nil && hasForeignTag(c.Node), slices.ContainsFunc(c.with, func(p playbook.Pair) bool { return hasForeignTag(p.Value) }):
		c.decide("it has an encrypted or tagged value: move the value into group_vars, and read it as a variable")
	case mayHold(c.CheckMode) && c.main != nil:
		c.decide("with check_mode it only reports what it would change: write a check, or a fact")
	case c.hasUnreadTest():
		c.decide("its failed_when or until tests a result that has no exit code: write a fail with that condition, or an exec with tries")
	case c.isHandler && c.Name != "" && c.main != nil && c.main.name != c.title():
		c.decide("another handler has its name, and Ansible runs only one of them: delete one")
	case c.changesNothing() && c.Keyword("notify") != nil:
		c.decide("it changes nothing, but notifies a handler: let the resource with the real change notify it")
	case c.isHandler && slices.ContainsFunc(c.entries, func(e *entry) bool { return e.typ != "exec" }):
		c.decide("a handler is a command: write it as one, or declare it under resources if it may act in any apply")
	}
}

// actsElsewhere reports whether the task has a keyword such as `delegate_to` that affects its result.
func (c *conversion) actsElsewhere() bool {
	switch {
	case c.Elsewhere == "" || slices.Contains([]string{"assert", "fail", "debug"}, c.Module):
		return false
	case c.Uses != nil:
		return c.Elsewhere != "connection"
	}
	return c.main != nil || c.Module == "set_fact"
}

// mayHold reports whether a keyword's value is true or computed by Jinja. ansible_check_mode counts as false.
func mayHold(text string) bool {
	truth, isLiteral := playbook.ReadTruth(text)
	code, _ := wholeExpression(text)
	return truth || !isLiteral && text != "" && code != "ansible_check_mode"
}

// isHidden reports whether the task or its role may have `no_log`. `fact` and `fail` entries do not inherit `sensitive`
// from the role.
func (c *conversion) isHidden() bool { return mayHold(c.NoLog) || c.draft.hidesLog }

func (c *conversion) changesNothing() bool {
	return c.main == nil || c.main.typ == schema.Fail || c.main.typ == model.FactType
}

// hasUnreadTest reports whether the task has a `failed_when` or `until` that may fail the run but was not converted.
func (c *conversion) hasUnreadTest() bool {
	if !c.changesNothing() || c.main != nil && c.main.get("command") != nil {
		return false
	}
	until := conjoin(playbook.ListConditions(c.Keyword("until")))
	return until != "" && !succeeded().MatchString(until) || c.Keyword("failed_when") != nil && !isFalse(c.Keyword("failed_when"))
}

// addKeywords applies the task's keywords to the generated resources.
func (c *conversion) addKeywords() {
	if c.IsNever() && (c.main != nil || c.Module == "set_fact") {
		c.remark("It has the tag never. To run it on demand, make the condition a variable, and set that with --var.")
	}
	for _, e := range c.guards {
		c.addPlace(e, append(slices.Clip(c.when), e.text("when")), c.loop, c.with)
	}
	for _, e := range c.entries {
		if e.typ == schema.Flush {
			continue
		}
		if c.isHandler && (e.typ == "exec" || e.hasGuard()) {
			e.keepGuardsOnRefresh()
		}
		c.addPlace(e, c.when, c.selectLoop(e), c.with)
		if e.typ == schema.Fail || e.typ == model.FactType {
			continue
		}
		c.addOutcome(e)
		if tags := slices.Compact(slices.Sorted(slices.Values(c.Tags))); len(tags) > 0 && !c.isHandler {
			e.set("tags", oneOrList(tags, yaml.FlowStyle))
		}
	}
}

// selectLoop returns the `for_each` value for e. It returns nil for a helper resource that is the same for every item, such
// as the edited file's attributes.
func (c *conversion) selectLoop(e *entry) *yaml.Node {
	isFixed := c.loop != nil && len(c.loop.Content) > 0 && c.with == nil
	names := slices.Concat(listNames(mapOf(e.properties, 0)), listNamesInCode(strings.Join(c.when, " ")))
	if e != c.main && isFixed && !slices.Contains(c.follow(names), "item") {
		return nil
	}
	return c.loop
}

// addPlace sets `when`, `for_each` and `with` on e, and `listen` for a handler.
func (c *conversion) addPlace(e *entry, when []string, loop *yaml.Node, with []playbook.Pair) {
	if loop != nil {
		e.set("for_each", loop)
	}
	if len(with) > 0 {
		e.set("with", mapOf(with, 0))
	}
	if when = slices.Compact(slices.Clone(when)); len(when) > 0 {
		e.set("when", oneOrList(when, 0))
	}
	if !c.isHandler {
		return
	}
	topics := slices.Clip(c.Listen)
	if e.name != c.title() {
		topics = append([]string{c.title()}, topics...)
	}
	if full := c.draft.Role + " : " + c.title(); c.notified[full] {
		topics = append(topics, full)
	}
	if len(topics) > 0 {
		e.set("listen", oneOrList(topics, yaml.FlowStyle))
	}
}

// addOutcome converts the keywords for retries, failure, `no_log`, `timeout` and `notify`.
func (c *conversion) addOutcome(e *entry) {
	if c.Uses == nil {
		c.readRetries(e)
		c.readResultTests(e)
	}
	e.setSwitch("ignore_failure", c.IgnoreErrors)
	c.addSensitive(e)
	if seconds := c.Timeout; seconds != "" && seconds != "0" && c.Uses == nil {
		e.set("timeout", str(seconds+"s"))
	}
	var handlers []string
	for _, name := range c.Notify {
		handlers = append(handlers, strings.TrimSpace(name))
	}
	if len(handlers) > 0 && !isFalse(c.Keyword("changed_when")) && !e.prepares {
		e.set("notify", oneOrList(handlers, 0))
	}
}

// addSensitive sets `sensitive` if the task has `no_log` or `diff: false`.
func (c *conversion) addSensitive(e *entry) {
	e.setSwitch("sensitive", c.NoLog)
	if (c.HidesDiff || c.draft.hidesDiff) && slices.Contains([]string{"file", "line", "block"}, e.typ) {
		e.set("sensitive", word("true"))
	}
	isPrivate := e.get("sensitive") != nil || c.draft.hidesLog
	if isPrivate && e.typ == "file" && cmp.Or(e.get("mode"), e.get("ensure")) == nil {
		c.remark("A sensitive file that is new gets the mode 0600. Ansible gave it 0644.")
	}
}

// setSwitch sets a boolean property if text is true or computed by Jinja.
func (e *entry) setSwitch(property, text string) {
	if truth, _ := playbook.ReadTruth(text); truth {
		e.set(property, word("true"))
	} else if mayHold(text) {
		e.set(property, str(text))
	}
}

// isFalse reports whether n, which may be nil, is the literal false.
func isFalse(n *yaml.Node) bool { return slices.Equal(playbook.ListConditions(n), []string{"false"}) }

var (
	succeeded    = model.Pattern(`^(\w+( is |\s*\|\s*)(success|succeeded|successful|not failed)|\w+\.rc == 0|not \w+\.failed)$`)
	waitsForZero = model.Pattern(`^\w+\.rc == 0$`)
	codes        = model.Pattern(`^\w+\.rc (?:!= (\d+)|not in [\[(]([\d, ]+)[\])]|> (\d)|>= (\d))$`)
)

// readRetries converts `until`, `retries` and `delay`.
func (c *conversion) readRetries(e *entry) {
	until, retries := conjoin(playbook.ListConditions(c.Keyword("until"))), playbook.TextOf(c.Keyword("retries"))
	switch {
	case until == "" && retries == "":
		return
	case until != "" && !succeeded().MatchString(until):
		c.decide("settle tries again only after a failure: let the command fail until the condition of until holds, and give it tries")
	}
	if count, err := strconv.Atoi(cmp.Or(retries, "3")); err == nil {
		e.set("tries", word(strconv.Itoa(max(count, 0)+1)))
	} else if code, ok := wholeExpression(retries); ok {
		e.set("tries", str("{{ "+enclose(code)+" | int + 1 }}"))
	}
	e.set("try_sleep", str(cmp.Or(playbook.TextOf(c.Keyword("delay")), "5")+"s"))
}

// readResultTests converts `changed_when` and `failed_when`.
func (c *conversion) readResultTests(e *entry) {
	switch changed := conjoin(playbook.ListConditions(c.Keyword("changed_when"))); {
	case changed == "", changed == "true" && e.typ == "exec":
	case changed == "false" && e.typ == "exec":
		e.set("unchanged", word("true"))
	case changed == "false":
	case len(c.Notify) > 0:
		c.decide("its changed_when decides about a handler, and settle looks only at exit codes: give the command a guard, or returns and unchanged")
	case e.typ == "exec":
		c.remark("It reports a change whenever it runs: settle does not look at its output, as changed_when did.")
	}
	c.addExitCodes(e)
}

const anyExitCode = "{{ range(256) | list }}"

// addExitCodes converts `failed_when`.
func (c *conversion) addExitCodes(e *entry) {
	returns, isIgnored := c.readFailedWhen()
	isRetried := waitsForZero().MatchString(conjoin(playbook.ListConditions(c.Keyword("until")))) // settle retries only if nonzero exit codes fail
	acceptsMore := returns != nil && !slices.Equal(playbook.Texts(returns), []string{"0"})
	switch {
	case isRetried && acceptsMore, isRetried && isIgnored && len(c.Notify) > 0:
		c.decide("its until tries again after an exit code that its failed_when accepts, and settle tries again only after a failure: drop one of them, or repeat the command in a shell")
	case isIgnored && c.runsCommand() && !isRetried:
		e.set("returns", str(anyExitCode))
		e.set("ignore_failure", word("true")) // `returns` does not cover a missing executable
	case isIgnored:
		e.set("ignore_failure", word("true"))
	case returns != nil && e.typ == "exec":
		e.set("returns", returns)
	case returns != nil:
		c.decide("only a command has exit codes for its failed_when: write ignore_failure, or a guard")
	}
}

// runsCommand reports whether the task uses command, shell or raw, which Ansible reports as changed for any exit code.
func (s *step) runsCommand() bool {
	return slices.Contains([]string{"command", "shell", "raw"}, s.task.Module)
}

// readFailedWhen returns the exit codes that `failed_when` accepts, or nil if it is unset. isIgnored is true for
// `failed_when: false`.
func (c *conversion) readFailedWhen() (returns *yaml.Node, isIgnored bool) {
	failed := conjoin(playbook.ListConditions(c.Keyword("failed_when")))
	m := codes().FindStringSubmatch(failed)
	switch {
	case failed == "" || failed == "false":
		return nil, failed == "false"
	case m == nil:
		c.decide("settle tests only a command's exit code, and failed_when tests more: write returns, or a check")
		return nil, false
	}
	returns = list()
	for code := range strings.FieldsSeq(strings.ReplaceAll(m[1]+m[2], ",", " ")) {
		returns.Content = append(returns.Content, word(code))
	}
	limit, _ := strconv.Atoi(m[3] + m[4]) // 0 unless the test uses > or >=
	for code := 0; m[3] != "" && code <= limit || code < limit; code++ {
		returns.Content = append(returns.Content, word(strconv.Itoa(code)))
	}
	return returns, false
}
