package engine_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// dueCommand returns a command that has work, and is part of these instances.
func dueCommand(name string, instances ...string) scripted {
	return scripted{name: name, decision: decidesToAct, resource: model.Resource{
		Origin: model.Origin{Instances: instances}, Exec: &model.Exec{},
	}}
}

func failingCommand(name, require string, instances ...string) scripted {
	s := dueCommand(name, instances...)
	s.require, s.runErr = require, errScripted
	return s
}

func refreshOnlyCommand(name, subscribe string) scripted {
	s := dueCommand(name)
	s.subscribe, s.resource.Exec.IsRefreshOnly = subscribe, true
	return s
}

func TestCommandsAfterAFailure(t *testing.T) {
	t.Parallel()
	test, conf := failingCommand("test", ""), scriptedFile("conf", "/conf")
	ignored, idle, key, partial := test, dueCommand("idle"), conf, refreshOnlyCommand("reload", "conf")
	ignored.resource.IgnoreFailure = true
	idle.decision = model.Decision{}
	key.require = "idle"
	partial.resource.HasUnselectedPublisher = true
	badFile := conf
	badFile.runErr = errScripted
	configTest, reload := dueCommand("configtest"), refreshOnlyCommand("reload", "conf")
	service := scripted{name: "web", decision: decidesToAct}
	configTest.require = "conf"
	service.subscribe, service.resource.Undo.Refresh = "conf", &model.UndoTarget{}
	idleTest, ignoredTest, idleConf, badDependent := configTest, configTest, conf, scriptedFile("other", "/other")
	idleTest.decision, idleConf.decision = model.Decision{}, model.Decision{}
	ignoredTest.resource.IgnoreFailure = true
	badDependent.require, badDependent.runErr = "conf", errScripted
	for _, row := range []struct {
		name string
		list []scripted
		want string
	}{
		{"a command is skipped, and a file goes on", []scripted{test, dueCommand("deploy"), conf}, "failed skipped changed"},
		{"a failed file stops commands too", []scripted{badFile, dueCommand("deploy")}, "failed skipped"},
		{"an ignored failure stops nothing", []scripted{ignored, dueCommand("deploy")}, "failed changed"},
		{"an up-to-date command blocks no dependent", []scripted{test, idle, key}, "failed stable changed"},
		{"an unrelated reload runs", []scripted{test, conf, refreshOnlyCommand("reload", "conf")}, "failed changed changed"},
		{"a reload of what the failed command requires", []scripted{conf, failingCommand("test", "conf"), refreshOnlyCommand("reload", "conf")}, "changed failed skipped"},
		{"a subscriber of a command", []scripted{dueCommand("build"), test, refreshOnlyCommand("deploy", "build")}, "changed failed skipped"},
		{"a reload with an unselected publisher", []scripted{test, conf, partial}, "failed changed skipped"},
		{"a refreshonly command without a publisher", []scripted{test, refreshOnlyCommand("deploy", "")}, "failed skipped"},
		{"an instance without a failure goes on", []scripted{failingCommand("a", "", "r#a"), dueCommand("b", "r#b")}, "failed changed"},
		{"an instance stops after a failure within it", []scripted{failingCommand("a", "", "r#a", "r#in"), dueCommand("b", "r#a")}, "failed skipped"},
		{"an inner instance stops too", []scripted{failingCommand("a", "", "r#a"), dueCommand("b", "r#a", "r#in")}, "failed skipped"},
		{"a reload of what a stopped command requires", []scripted{test, conf, configTest, reload}, "failed changed skipped skipped"},
		{"a reload beside an up-to-date command", []scripted{test, conf, idleTest, reload}, "failed changed stable changed"},
		{"a reload beside a stopped command that may fail", []scripted{test, conf, ignoredTest, reload}, "failed changed skipped changed"},
		{"an unrelated service is refreshed", []scripted{test, conf, service}, "failed changed changed"},
		{"a service beside a stopped command", []scripted{test, conf, configTest, service}, "failed changed skipped skipped"},
		{"a service beside a failed command", []scripted{conf, failingCommand("test", "conf"), service}, "changed failed skipped"},
		{"a service beside a failed file", []scripted{conf, badDependent, service}, "changed failed changed"},
		{"a service without a refresh starts", []scripted{test, idleConf, configTest, service}, "failed stable skipped changed"},
	} {
		if got := walkScripted(t.Context(), row.list, model.Plan{}, engine.Options{StopsCommands: true}).statuses(); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestAFailureStopsACommandThatIsBeingChecked(t *testing.T) {
	t.Parallel()
	isRunning, isKnown := make(chan struct{}), make(chan struct{})
	test, running, checked := dueCommand("test"), dueCommand("running"), dueCommand("checked")
	test.onRun = func(model.Stage) error {
		<-isRunning
		return errScripted
	}
	running.onRun = func(model.Stage) error {
		close(isRunning)
		<-isKnown
		return nil
	}
	checked.onCheck = func(model.Ask, *model.Decision) error {
		<-isKnown
		return nil
	}
	watch := engine.Watch{Finished: func(_ int, o *model.Result) {
		if o.Status == model.Failed {
			close(isKnown)
		}
	}}
	w := walkScripted(t.Context(), []scripted{test, running, checked}, model.Plan{}, engine.Options{StopsCommands: true, Jobs: 3, Watch: watch})
	if got, want := w.statuses(), "failed changed skipped"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPairsAfterAFailure(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ name, commands, failsFirst, want string }{
		{name: "no pair opens", commands: "lint: {}; " + deployment, want: "lint"},
		{name: "an open pair closes", commands: "down: {}; up: {closes: #down}; lint: {}; step: {require: #down}", want: "down lint up"},
		{name: "an owed inner closer opens the outer pair", commands: "lint: {}; " + nested, failsFirst: "up", want: "lint login up logout"},
	} {
		s, m := loadSite(t, row.commands)
		for n := range m.Resources {
			m.Resources[n].Exec = &model.Exec{}
		}
		if row.failsFirst != "" {
			pairRun{fails: row.failsFirst}.apply(t.Context(), s, m, 1)
		}
		s.ran, s.onRun = nil, func(name string) error { return map[string]error{"lint": errScripted}[name] }
		s.walk(t.Context(), m, engine.Options{StopsCommands: true})
		if got := strings.Join(s.ran, " "); got != row.want {
			t.Errorf("%s: ran %q, want %q", row.name, got, row.want)
		}
	}
}
