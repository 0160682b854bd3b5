package programs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// The verbs that a script is called with.
const (
	verbGet     = "get"
	verbGetMany = "get_many"
	verbSet     = "set"
	verbRemove  = "remove"
	verbRefresh = "refresh"
	verbList    = "list"
	verbHealth  = "health"
	verbDump    = "dump"
)

// Limits for `get`. The timeout is the same as for `onlyif` and `unless`.
const (
	getTimeout = 5 * time.Minute
	getBytes   = 1 << 20
)

var systemPath = []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}

// get runs the script's `get` verb, and returns the current state of the object.
func (r *resource) get(ctx context.Context, ask model.Ask, env ...string) (state, error) {
	if ask.SkipGuards {
		return nil, &kit.UnreadError{What: verbGet, Err: errors.New("get counts as a guard")}
	}
	cmd, err := r.command(verbGet, nil)
	if errors.Is(err, model.ErrNotPermitted) {
		return nil, &kit.UnreadError{What: fmt.Sprintf("%s (%s)", verbGet, err), Err: err}
	}
	if err != nil {
		return nil, err
	}
	cmd.Env = slices.Concat(cmd.Env, r.tellMoment(ask), env)
	cmd.Reply, cmd.Timeout = getBytes, cmp.Or(r.timeout, getTimeout)
	exit, err := proc.Run(ctx, cmd)
	if err = r.explainExit(verbGet, exit, err); err != nil {
		return nil, model.UnreadyError{Err: err, Words: strings.TrimPrefix(err.Error(), fmt.Sprintf("%s: %s: ", verbGet, exit))}
	}
	have, err := parseState(r.takeKeyFile(exit.Reply), r.listProperties())
	if err != nil {
		return nil, r.fault(verbGet, err)
	}
	r.takeKeys(have)
	return have, nil
}

// tellMoment returns the environment variables that describe the current phase of the run to `get`.
func (r *resource) tellMoment(ask model.Ask) (env []string) {
	if ask.Purpose == model.ForRecheck || ask.Purpose == model.ForReading {
		env = append(env, "SETTLE_SECOND_LOOK=1")
	}
	if ask.Purpose == model.ForHold {
		env = append(env, "SETTLE_HELD=1")
	}
	if r.watches.find(r.object).excusesRestarts {
		env = append(env, "SETTLE_WATCHED=1")
	}
	return append(env, r.tellAhead(ask)...)
}

// tellReached returns the variable SETTLE_REACHED for reached, which is model.LockOut.Reached from before the run.
func tellReached(reached []string) []string {
	if len(reached) == 0 {
		return nil
	}
	const most = 500 // the kernel limits the size of a variable
	return []string{"SETTLE_REACHED=" + strings.Join(reached[:min(most, len(reached))], "\n")}
}

// act runs the script with a verb that changes the machine.
func (r *resource) act(ctx context.Context, stage model.Stage, effect *model.Effect, verb string, c *change) error {
	defer accounts.Forget()
	cmd, err := r.command(verb, c.changed)
	if err != nil {
		return err
	}
	cmd.Timeout, cmd.Env = r.timeout, append(cmd.Env, c.tellChosen()...)
	isUnchanged, holds := false, false
	cmd.Output = func(line []byte) { // parse while streaming, because Exit.Output may be truncated
		switch text, isNote := bytes.CutPrefix(line, []byte(saysNote+"=")); {
		case isNote:
			r.addNotes(&effect.Messages, c.Notes(), string(text))
		case string(line) == saysUnchanged+"=":
			isUnchanged = true
		case string(line) == saysHold+"=":
			holds = true
		case stage.Output != nil:
			stage.Output([]byte(r.hide(string(line))))
		}
	}
	exit, err := stage.Record(proc.Run)(ctx, cmd)
	exit.Output = strings.NewReplacer(saysUnchanged+"=\n", "", saysHold+"=\n", "").Replace(exit.Output)
	if err = r.explainExit(verb, exit, err); err != nil {
		effect.Holds, effect.Again = holds, isUnchanged
		exit.Began = exit.Began && !isUnchanged
	}
	effect.Began, effect.Truncated = effect.Began || exit.Began, effect.Truncated || exit.Truncated
	effect.Output, effect.Signal = effect.Output+r.hide(exit.Output), exit.Signal
	if exit.Signal == "" && exit.Code != 0 {
		effect.Exit = &exit.Code
	}
	return err
}

// explainExit returns nil if the call succeeded, and otherwise an error with the script's last line of output.
func (r *resource) explainExit(verb string, exit model.Exit, err error) error {
	output := strings.TrimSpace(exit.Output)
	last := r.hide(output[strings.LastIndexByte(output, '\n')+1:])
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", verb, err)
	case exit.Signal == "" && exit.Code == 0:
		return nil
	case last == "" || r.sensitive:
		return fmt.Errorf("%s: %s", verb, exit)
	}
	return fmt.Errorf("%s: %s: %s", verb, exit, strings.ReplaceAll(last, copies.root(r.kind, r.RunAs)+"/", ""))
}

// command builds the script invocation for verb, with the resource's properties.
func (r *resource) command(verb string, changed []string) (model.Command, error) {
	env := append(r.listVariables(), "SETTLE_CHANGED="+strings.Join(changed, "\n"))
	env = slices.Concat(env, r.listDroppedVariables(), r.listHiddenVariables())
	if r.isOfUndo {
		env = append(env, "SETTLE_UNDOING=1")
	}
	if len(r.spared) > 0 {
		env = append(env, "SETTLE_SPARE="+strings.Join(r.spared, "\n"))
	}
	cmd, err := r.bareCommand(verb, env)
	cmd.Stdin = r.formatInput(changed)
	return cmd, err
}

func (r *resource) listValues() value.Map {
	return append(value.Map{{Key: propertyEnsure, Value: r.ensure()}}, r.resolveFiles()...)
}

// listVariables returns the name and properties as environment variables.
func (r *resource) listVariables() []string {
	env := []string{"SETTLE_PROP_name=" + r.Name}
	for _, e := range r.listValues() {
		env = append(env, "SETTLE_PROP_"+e.Key+"="+r.toVariable(e.Value))
	}
	return append(env, r.listWrittenPaths()...)
}

// formatInput returns the resource as a line of JSON.
func (r *resource) formatInput(changed []string) []byte {
	names := []any{}
	for _, name := range changed {
		names = append(names, name)
	}
	return []byte(value.JSON(value.Map{{Key: "name", Value: r.Name}, {Key: "properties", Value: r.listValues()}, {Key: "changed", Value: names}}) + "\n")
}

// bareCommand builds a script invocation as the `run_as` user, without the resource's properties.
func (r *resource) bareCommand(verb string, variables []string) (model.Command, error) {
	login, switches, err := r.findLogin()
	if err != nil {
		return model.Command{}, err
	}
	search, home := r.searchPath(switches), login.Home
	if !switches {
		home = cmp.Or(r.getenv("HOME"), home)
	}
	argv, err := copies.find(r.kind, r.RunAs, login)
	if err != nil {
		return model.Command{}, r.fault(verb, err)
	}
	env := append(r.inherit(), "PATH="+strings.Join(search, ":"), "HOME="+home, "USER="+login.Name, "LOGNAME="+login.Name,
		"SETTLE_EDITION=3") // the scripts in undo records of earlier releases read it
	cmd := r.env.System(slices.Concat(argv, []string{verb}), append(env, variables...)...)
	cmd.Path, cmd.Sensitive = search, r.sensitive
	if switches {
		cmd.User = &login.Credential
	}
	return cmd, nil
}

// searchPath returns the PATH for a script. switches is true if the script runs as another user.
func (r *Runner) searchPath(switches bool) []string {
	if switches {
		return systemPath
	}
	own := slices.DeleteFunc(filepath.SplitList(r.getenv("PATH")), func(dir string) bool { return !filepath.IsAbs(dir) })
	return append(own, slices.DeleteFunc(slices.Clone(systemPath), func(dir string) bool { return slices.Contains(own, dir) })...)
}

func (r *resource) ensure() string {
	if r.Absent {
		return "absent"
	}
	return "present"
}

// toVariable formats a value for an environment variable. A list has one item per line.
func (k *kind) toVariable(v any) string {
	if entries, isMap := v.(value.Map); isMap && k.MapLines {
		return strings.Join(toLines(entries), "\n")
	}
	list, isList := v.([]any)
	if !isList {
		return toText(v)
	}
	lines := make([]string, len(list))
	for i, item := range list {
		lines[i] = toText(item)
	}
	return strings.Join(lines, "\n")
}

var findSelf = sync.OnceValues(func() (*accounts.Login, error) { return accounts.FindLogin(strconv.Itoa(os.Geteuid())) })

// findLogin returns the user that runs the script, and whether that differs from settle's user.
func (r *resource) findLogin() (login *accounts.Login, switches bool, err error) {
	if otherUser(r.RunAs) == "" {
		login, err = findSelf()
		return login, false, err
	}
	if err := r.env.NeedRoot("running as " + r.RunAs); err != nil {
		return nil, false, err
	}
	if login, err = accounts.FindLogin(r.RunAs); err != nil {
		return nil, false, model.UnreadyError{Err: r.adviseUser(err)}
	}
	return login, true, nil
}

// adviseUser adds a suggested fix to the error for a missing `run_as` user.
func (k *kind) adviseUser(err error) error {
	if len(k.Packages) == 0 {
		return accounts.Advise(err)
	}
	return fmt.Errorf("%w: install the package %s, or declare the user", err, strings.Join(k.Packages, " or "))
}

// otherUser returns runAs, or "" if settle already runs as that user.
func otherUser(runAs string) string {
	if self, err := findSelf(); err == nil && (runAs == self.Name || runAs == strconv.Itoa(os.Geteuid())) {
		return ""
	}
	return runAs
}

func (r *Runner) getenv(name string) string {
	for _, pair := range r.environ {
		if text, ok := strings.CutPrefix(pair, name+"="); ok {
			return text
		}
	}
	return ""
}

// inherit returns the environment variables that scripts get in addition to those from kit.Env.System.
func (r *Runner) inherit() (env []string) {
	if socket := r.getenv("SSH_AUTH_SOCK"); socket != "" {
		env = append(env, "SSH_AUTH_SOCK="+socket)
	}
	if connection := cmp.Or(r.getenv("SSH_CONNECTION"), kit.FindConnection()); connection != "" {
		env = append(env, "SSH_CONNECTION="+connection)
	}
	if r.env.HasAccess != nil && r.env.HasAccess() {
		env = append(env, "SETTLE_HAS_ACCESS=1")
	}
	if r.env.TestsAccess != nil && r.env.TestsAccess() {
		env = append(env, "SETTLE_TESTS_ACCESS=1")
	}
	return env
}
