package main

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/task"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/providers/journal"
)

type taskCommand struct {
	Names []string `arg:"" optional:"" name:"task" sep:"none" help:"Names of commands or patterns with *, run one after the other. Without a name, the commands are listed."`

	File   string `short:"f" placeholder:"FILE" help:"The manifest. Default: the nearest settle.yaml in the checkout."`
	Force  bool   `help:"Run the named commands whatever inputs, creates and refreshonly say. onlyif and unless still decide."`
	DryRun bool   `help:"Show what would run, in order, and change nothing. Guards and facts still run."`
	Raw    bool   `help:"Pass on the exact standard output of the named commands, including secrets and commands of a CI runner."`
	Again  bool   `help:"Repeat changes that were undone."`
	valueFlags

	Parallel *int `placeholder:"N" help:"Run at most N resources at once. Default: parallel in the manifest, else 1."`
	Grace    span `default:"10s" placeholder:"TIME" help:"Time that a command gets to end after a signal, before it is killed. Default: 10s."`
	stateFlags
	LockTimeout *span `placeholder:"TIME" help:"How long to wait for another run of the same manifest. Default: 10m, and only for a run in this checkout."`

	Strict bool           `help:"Treat warnings of the manifest as problems (exit 65). A warning during the run fails its resource."`
	CI     string         `enum:"auto,github,gitlab,none" default:"auto" placeholder:"SYSTEM" help:"Output for a CI system: auto (from environment variables), github, gitlab or none."`
	Report []publish.File `sep:"none" placeholder:"FORMAT=FILE" help:"Write the report to a file, also after a failure: html, json, jsonl, junit, markdown or metrics. Repeatable."`
}

// Help is shown by settle task --help.
func (*taskCommand) Help() string {
	return `Runs each named command after its dependencies, and stops at the first failure.

Examples:

    settle task                       list the commands
    settle task clean test            one after the other
    settle task 'lint:*'              all commands that match
    settle task build --force         although its inputs are unchanged
    settle task release --var tag=v2
    settle task test -- -run X        words for the last name
    settle task --raw dump >dump.sql  the exact bytes, secrets included

Exits as settle apply does.`
}

func (c *taskCommand) reportFlags() *reportFlags {
	return &reportFlags{Output: "text", Strict: c.Strict, CI: c.CI, Report: c.Report}
}

func (c *taskCommand) runFlags() *runFlags {
	return &runFlags{
		Parallel: c.Parallel, FailFast: true, Grace: c.Grace, StateDir: c.StateDir, LockTimeout: *cmp.Or(c.LockTimeout, new(span)),
		Again: c.Again, Stream: new(true),
	}
}

// Validate refuses flags that make no sense. kong calls it.
func (c *taskCommand) Validate() error {
	if c.File == "-" {
		return errors.New("--file takes no manifest from standard input: use settle apply --only NAME -")
	}
	return errors.Join(c.runFlags().Validate(), c.reportFlags().checkOutsideState(c.StateDir))
}

// findManifest returns the manifest of settle task. file is the value of --file.
func findManifest(file string) (string, error) {
	if file != "" {
		return file, nil
	}
	return argfiles.FindNearest()
}

// isForOtherHosts reports whether the manifest at path has the key hosts.
func isForOtherHosts(path string) bool {
	var hosts operator.Targets
	return hosts.Resolve(path) != nil || hosts.IsRemote()
}

func (c *taskCommand) run(a *app) []exit.Ending {
	words := c.cutWords(a)
	if len(c.Names) == 0 && len(words) > 0 {
		return a.printRefusal(exit.Refuse(exit.Usage, "the words after -- are for one command, so give its name before --"))
	}
	path, err := findManifest(c.File)
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Denied, Err: err})
	}
	if err := c.reportFlags().checkFiles(append(c.files(), path)); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	if isForOtherHosts(path) {
		return a.printRefusal(exit.Refuse(exit.Usage, "%s is for other hosts, and settle task runs only on this machine: use settle apply --only NAME", path))
	}
	if len(c.Names) == 0 {
		return c.list(a, path)
	}
	return c.call(a, path, words)
}

// cutWords returns the words after --. It removes them from a.args, in which other code looks for flags.
func (c *taskCommand) cutWords(a *app) (words []string) {
	if at := slices.Index(a.args, "--"); at >= 0 {
		a.args, words = a.args[:at], a.args[at+1:]
	}
	return words
}

// call runs or plans the named commands of the manifest at path.
func (c *taskCommand) call(a *app, path string, words []string) []exit.Ending {
	m := mode.Apply
	if c.DryRun {
		m = mode.Plan
	}
	ctx, stop := a.signals.Watch(context.Background(), time.Duration(c.Grace))
	defer stop()
	var wait *task.Wait
	if !c.DryRun && isRegularFile(path) { // a pipe cannot be loaded again
		wait = task.NewWait((*time.Duration)(c.LockTimeout))
	}
	for values := a.inputs(ctx, c.valueFlags, path); ; a.rereadInputs(ctx, &values) {
		j := a.newJob(m, *c.reportFlags(), *c.runFlags(), selectFlags{}, c.valueFlags)
		j.Wait = wait
		options := j.LoadOptions(values)
		options.DefersRequired = true
		l := a.load(ctx, path, options)
		if refused := c.prepare(ctx, j, l, path, words); refused != nil {
			return a.printRefusal(refused)
		}
		announce := func(text string) { a.err.PrintError(a.environSecrets.Redact(l.Redactor.Redact(text))) }
		if !j.AcquireOrWait(ctx, l, announce) {
			return a.runManifests(ctx, j, []*scope.Project{l})
		}
	}
}

// prepare looks up the names in the manifest at path, and selects their resources.
func (c *taskCommand) prepare(ctx context.Context, j *job, l *scope.Project, path string, words []string) *exit.Refusal {
	j.Task, j.Keep = &task.Call{}, journal.KeepAsBefore
	if l.Refused == nil {
		ids, refused := findTasks(l.Whole, hideCredentials(c.Names), path)
		if refused == nil {
			j.Task = task.New(ids, c.Force)
			refused = j.Task.PassWords(ctx, l, words)
		}
		if refused != nil {
			return refused
		}
		j.Task.PassesStdin, j.Task.IsRaw = !terminal.IsTerminal(os.Stdin), c.Raw
		j.Task.Parallel, j.Task.HasTerminal = *cmp.Or(c.Parallel, new(0)), j.Terminal != nil
		j.Selection.Only = ids
	}
	j.Prepare(ctx, []*scope.Project{l})
	return nil
}

// list prints the names and descriptions of the commands.
func (c *taskCommand) list(a *app, path string) []exit.Ending {
	l := a.loadAlone(path, project.LoadOptions{Mode: mode.List, DefersRequired: true}, c.valueFlags)
	if l.Refused != nil {
		return []exit.Ending{a.reportRefusal(l, "text")}
	}
	var rows [][]string
	for _, r := range listTasks(l.Whole) {
		rows = append(rows, []string{r.Name, l.Redactor.Redact(r.Description)})
	}
	a.environSecrets.RedactData(&rows)
	for _, row := range rows { // after redaction, because a secret may have several lines
		row[1] = escape.FirstLine(row[1])
	}
	a.print(render.AlignColumns(rows))
	return []exit.Ending{{Report: &l.Report}}
}

// findTasks returns the id of the command for each name, alias or id in names. It returns a pattern as exec#PATTERN.
func findTasks(m *model.Manifest, names []string, path string) (ids []string, refused *exit.Refusal) {
	byName, takesArguments := map[string]string{}, map[string]bool{}
	var known []string
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Type == "exec" {
			byName[r.Alias], byName[r.AliasID()], byName[r.Name], byName[r.ID()] = r.ID(), r.ID(), r.ID(), r.ID()
			known, takesArguments[r.ID()] = append(known, r.Name), r.TakesArguments()
		}
	}
	for _, name := range names {
		if id := cmp.Or(byName[name], run.FindUnnamedTask(m, name)); name != "" && id != "" {
			ids = append(ids, id)
			continue
		}
		if strings.Contains(name, "*") && manifests.MatchCommands(m, name) != nil {
			ids = append(ids, "exec#"+strings.TrimPrefix(name, "exec#"))
			continue
		}
		if variable, _, hasValue := strings.Cut(name, "="); hasValue && variable != "" { // the value may be a secret
			return nil, exit.Refuse(exit.Usage, "%s has no command %q: to set a variable, use --var %s=VALUE", path, variable+"=...", variable)
		}
		if meant := spelling.Suggest(name, known); meant != "" {
			return nil, exit.Refuse(exit.Usage, "%s has no command %q; did you mean %q?", path, name, meant)
		}
		if len(ids) > 0 && takesArguments[ids[len(ids)-1]] {
			return nil, exit.Refuse(exit.Usage, "%s has no command %q: to pass it as an argument, write -- before it", path, name)
		}
		return nil, exit.Refuse(exit.Usage, "%s has no command %q: settle task lists the commands", path, name)
	}
	return ids, nil
}

// listTasks returns the entries under `tasks` and the commands that have a description, or else all commands. A closer or a
// loop's item needs a description. It leaves out the commands of roles, and those whose condition is false.
func listTasks(m *model.Manifest) (tasks []*model.Resource) {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Type == "exec" && len(r.Origin.Instances) == 0 && !r.IsDisabled() {
			tasks = append(tasks, r)
		}
	}
	isHelper := func(r *model.Resource) bool {
		isCallable := r.IsTask() && r.OnRequest && !r.Origin.IsLoopItem
		return r.Description == "" && !isCallable
	}
	if listed := slices.DeleteFunc(slices.Clone(tasks), isHelper); len(listed) > 0 {
		return listed
	}
	return tasks
}

// offerTasks completes the names of settle task.
func (a *app) offerTasks(cl *complete.CommandLine, _ string) complete.Answer {
	answer, file := complete.Answer{Kind: complete.KindWords}, ""
	if given := cl.Flags["file"]; len(given) > 0 {
		file = complete.ExpandHome(given[len(given)-1])
	}
	path, err := findManifest(file)
	values, ok := a.readTypedValues(cl)
	if err != nil || !ok || !isRegularFile(path) {
		return answer
	}
	l := a.load(context.Background(), path, project.LoadOptions{Mode: mode.List, Values: values, DefersRequired: true})
	if l.Refused != nil {
		return answer
	}
	for _, r := range listTasks(l.Whole) {
		answer.Offers = append(answer.Offers, complete.Offer{Value: r.Name, About: l.Redactor.Redact(r.Description)})
	}
	return answer
}
