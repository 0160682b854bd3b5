package importer

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/shell"
)

const alwaysRuns = "It runs in each apply, as it did in Ansible. Give it creates, onlyif or unless if it need not."

var (
	plainWord = model.Pattern(`^[\w./:@+=,-]+$`)
	// expanded matches ~ and common environment variables, which Ansible's command module expands even without a shell.
	expanded = model.Pattern(`(^|\s)~|\$\{?(HOME|USER|PATH|PWD|LOGNAME|SHELL)\b`)
)

// quote quotes text, which may contain Jinja, as a single command argument.
func quote(text string) string {
	if plainWord().MatchString(text) {
		return text
	}
	if code, ok := toExpression(str(text)); ok && ansiblecfg.IsTemplate(text) {
		return "{{ " + code + " | quote }}"
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

func convertCommand(c *conversion) {
	text, name := cmp.Or(c.text("cmd", "_raw_params"), c.Free), playbook.TextOf(c.Keyword("register"))
	var e *entry
	if c.isQuery(text) && c.isRead(name) {
		e = c.addFact(name)
	} else {
		e = c.add("exec")
	}
	c.addCommand(e, text)
	if dir := c.text("chdir"); dir != "" {
		e.set("cwd", str(dir))
		c.checkPath("cwd")
	}
	if c.user != "" {
		e.set("user", str(c.user))
	}
	c.addEnvironment(e)
	if e.typ == model.FactType {
		c.finishQuery(e)
		return
	}
	c.addGuards(e)
	if input := c.text("stdin"); input != "" {
		e.set("stdin", str(input+"\n"))
	}
}

func (c *conversion) addCommand(e *entry, text string) {
	switch words := c.Argument("argv"); {
	case words != nil:
		e.set("command", clone(words))
	case c.Module != "command":
		c.addShellText(e, text)
	case expanded().MatchString(tag().ReplaceAllString(text, "x")), len(c.Environment) > 0 && strings.Contains(text, "$"):
		c.decide("Ansible replaces ~ and $NAME in a command without a shell, and settle does not: write the values, or add provider: shell")
	case strings.ContainsAny(text, `"'`):
		e.set("command", str(strings.TrimSpace(text)))
	default:
		e.set("command", str(strings.Join(strings.Fields(text), " ")))
	}
}

// addShellText converts the text of `shell` or `raw`. Ansible runs it without options, and ignores a #! line. So the resource
// names its shell if settle would choose another shell or add an option, or if Jinja writes whole commands.
func (c *conversion) addShellText(e *entry, text string) {
	if _, rest, hasRest := strings.Cut(strings.TrimSpace(text), "\n"); hasRest && shell.ParseShebang(text) != nil {
		text = rest
	}
	e.set("command", str(text))
	isComputed := strings.Contains(text, "{%") || strings.HasPrefix(strings.TrimSpace(text), "{{")
	program := c.text("executable")
	if program == "" && !isComputed && shell.IsPlain(tag().ReplaceAllString(text, "x")) {
		e.set("provider", str("shell"))
		return
	}
	e.set("shell", list(str(cmp.Or(program, "/bin/sh")), str("-c")))
}

// addGuards converts `creates` and `removes`.
func (c *conversion) addGuards(e *entry) {
	creates, removes := c.text("creates"), c.text("removes")
	paths := tag().ReplaceAllString(creates+" "+removes, "x")
	if strings.ContainsAny(paths, "*?[~$") {
		c.decide("its creates or removes is a pattern, or has ~ or $NAME: write the path, or a guard with provider: shell")
	}
	if creates != "" {
		e.set("creates", str(creates))
	}
	if creates != "" && e.get("cwd") == nil {
		c.checkPath("creates")
	}
	if removes != "" {
		e.set("onlyif", str("test -e "+quote(removes)+" -o -L "+quote(removes)))
	}
	isGuarded := creates != "" || removes != ""
	if !isGuarded && !c.isHandler && !slices.ContainsFunc(listNamesInCode(strings.Join(c.When, " ")), c.isLate) {
		c.remark(alwaysRuns)
	}
}

// keepGuardsOnRefresh makes the guards of a refreshed command decide, because a notified handler of Ansible tests its state too.
func (e *entry) keepGuardsOnRefresh() {
	if e.get("creates") != nil || e.hasGuard() {
		e.set("on_refresh", str("check"))
	}
}

// readers matches commands that are known to be read-only.
var (
	readers = model.Pattern(`^(?:/[\w/]*/)?(?:(?:cat|ls|test|\[|stat|e?grep|id|getent|which|uname|whoami|nproc|echo|readlink|realpath|dirname|basename|lsb_release|` +
		`dpkg-query|head|tail|cut|tr|wc|df|pgrep|true|(?:md5|sha1|sha256|sha512)sum|command -v|dpkg (?:-l|-s|-L|--list|--status|--print-architecture|--get-selections)|` +
		`rpm -q\w*|apt-cache (?:policy|madison|show)|systemctl (?:is-active|is-enabled|is-failed|status|show|list-units|list-unit-files)|locale -a|set -\w+(?: pipefail)?)(?:\s|$)|` +
		`hostname(?: -[fsdiI]| --fqdn)?$|[\w.-]+ --version$|(?:php|nginx|node|apache2|httpd) -[vV]$|sort(?: -[nruV]+)*$|uniq(?: -c)?$|awk (?:-F\S+ )?'\{ ?print \$\w+ ?\}'$)`)
	harmless  = model.Pattern(`\s*(?:[12&]?>\s*/dev/null|2>&1)`)
	separator = model.Pattern(`\|\||&&|[|;\n]`)
)

// isQuery reports whether the command can become a `fact`. Facts also run during a plan, so they must be read-only.
func (c *conversion) isQuery(text string) bool {
	if c.loop != nil || c.isHandler || len(c.Notify) > 0 || c.Argument("creates", "removes", "stdin") != nil || c.Keyword("until") != nil {
		return false
	}
	if isChecked, isSet := playbook.ReadTruth(c.CheckMode); isSet && !isChecked {
		return true
	}
	text = harmless().ReplaceAllString(tag().ReplaceAllString(text, "x"), "")
	if strings.ContainsAny(text, ">`") || strings.Contains(text, "$(") || text == "" {
		return false
	}
	return !slices.ContainsFunc(separator().Split(text, -1), func(part string) bool {
		return strings.TrimSpace(part) != "" && !readers().MatchString(strings.TrimSpace(part))
	})
}

// isRead reports whether a task, template or variable in this role or play may read the registered variable name. settle
// never runs a `fact` that nothing reads.
func (c *conversion) isRead(name string) bool {
	d := c.draft
	if d.reads == nil {
		var names []string
		for _, t := range slices.DeleteFunc(slices.Concat(d.Tasks, d.Handlers), func(t *playbook.Task) bool { return t.Module == "debug" }) {
			names = append(append(names, listRead(t)...), listNamesInCode(strings.Join(t.When, " "))...)
		}
		for _, path := range listBelow([]string{filepath.Join(d.Dir, "templates")}) {
			names = append(names, c.readTemplate(path)...)
		}
		d.reads = map[string]bool{}
		for _, read := range c.follow(names) {
			d.reads[read] = true
		}
	}
	return d.reads[name]
}

// finishQuery sets the output format, accepted exit codes and `secret` flag of a command converted to a `fact`.
func (c *conversion) finishQuery(e *entry) {
	e.set("format", str("result"))
	isIgnored, _ := playbook.ReadTruth(c.IgnoreErrors)
	returns, neverFails := c.readFailedWhen()
	if !isIgnored && !neverFails {
		e.set("returns", cmp.Or(returns, list(word("0"))))
	}
	if c.isHidden() {
		e.set("secret", word("true"))
	}
}

// verbs maps Ansible service states to systemctl commands. As in Ansible, restart and reload both start a stopped service.
var verbs = map[string]string{"restarted": "restart", "reloaded": "reload-or-restart", "started": "start", "stopped": "stop"}

// convertService converts a service task to a `service` resource, or to an `exec` for a restart, reload or handler.
func convertService(c *conversion) {
	name, state := c.text("name", "service", "unit"), c.text("state")
	switch {
	case c.isHandler || state == "restarted" || state == "reloaded":
		c.convertServiceCommand(name, state)
		return
	case name == "" || c.Argument("state", "enabled", "masked") == nil:
		c.remark("settle lets systemd read a unit as soon as it has changed its file.")
		return
	case strings.Contains(c.guess(state), "restarted") || strings.Contains(c.guess(state), "reloaded"):
		c.decide("Jinja computes whether it restarts the service: write a service, and a command with a when for the restart")
	}
	e := c.add("service")
	e.set("unit", str(name))
	if ensure := cmp.Or(map[string]string{"stopped": "stopped", "": "any"}[state], state); state != "started" {
		e.set("ensure", str(ensure))
	}
	for _, names := range [][2]string{{"enabled", "enable"}, {"masked", "masked"}} {
		if n := c.Argument(names[0]); n != nil {
			e.set(names[1], c.fit("service", names[1], n))
		}
	}
}

func (c *conversion) convertServiceCommand(name, state string) {
	var commands []string
	if c.truth(false, "daemon_reload", "daemon-reload") {
		commands = append(commands, "systemctl daemon-reload")
	}
	if c.Argument("enabled") != nil {
		commands = append(commands, "systemctl "+choose(c.truth(false, "enabled"), "enable", "disable")+" "+name)
	}
	if verb := verbs[state]; verb != "" {
		commands = append(commands, "systemctl "+verb+" "+name)
	} else if code, ok := wholeExpression(state); ok {
		commands = append(commands, "systemctl {{ {'restarted': 'restart', 'reloaded': 'reload-or-restart', 'started': 'start', 'stopped': 'stop'}["+code+"] }} "+name)
	} else if state != "" {
		commands = nil
	}
	if commands == nil || c.Argument("masked") != nil {
		c.decide("it is unknown what it does to the service: write a command with systemctl")
	}
	e := c.add("exec")
	if e.set("command", str(strings.Join(commands, " && "))); len(commands) > 1 {
		e.set("provider", str("shell"))
	}
	if state == "restarted" || state == "reloaded" || state == "" && c.Argument("enabled") == nil {
		e.set("undo", str("again"))
	}
	c.addGuards(e)
}

func convertApacheModule(c *conversion) {
	e, name := c.add("exec"), c.text("name")
	link := "/etc/apache2/mods-enabled/" + name + ".load"
	switch c.text("state") {
	case "", "present":
		e.set("command", str("a2enmod "+name))
		e.set("creates", str(link))
	case "absent":
		e.set("command", str("a2dismod "+name))
		e.set("onlyif", str("test -e "+quote(link)))
	default:
		c.decide("Jinja computes its state: write one command with a2enmod and one with a2dismod, each with a when")
	}
}

func convertFail(c *conversion) {
	e := c.add(schema.Fail)
	if message := c.text("msg", "fail_msg"); message != "" && !c.isHidden() {
		e.set("message", str(message))
	}
	if isIgnored, _ := playbook.ReadTruth(c.IgnoreErrors); isIgnored {
		c.main, c.entries = nil, nil
	}
}

func convertAssert(c *conversion) {
	that := conjoin(playbook.ListConditions(c.Argument("that")))
	if that == "" || ansiblecfg.IsTemplate(that) || c.Argument("that").Kind == yaml.MappingNode {
		c.decide("Jinja computes its conditions: write a fail with the opposite condition")
	}
	c.when = append(slices.Clip(c.when), "not "+enclose(that))
	if convertFail(c); c.main != nil && c.main.get("message") == nil && !c.isHidden() {
		c.main.set("message", literal("this is false: "+that))
	}
}

func convertMeta(c *conversion) {
	switch c.Free {
	case "flush_handlers":
		if c.addNamed(schema.Flush, ""); len(c.When) > 0 {
			c.remark("The handlers run here whatever the conditions are. Ansible asked: " + conjoin(c.When))
		}
	case "noop", "clear_facts", "refresh_inventory", "reset_connection":
	default:
		c.decide("settle has no meta " + c.Free + ": give the later resources the opposite condition")
	}
}

// convertDebug drops a `debug` task, unless it is a handler that notifies other handlers.
func convertDebug(c *conversion) {
	if c.isHandler && len(c.Notify) > 0 && conjoin(playbook.ListConditions(c.Keyword("changed_when"))) == "true" {
		e := c.add("exec")
		e.set("command", list(str("true")))
		e.set("undo", str("again"))
	}
}
