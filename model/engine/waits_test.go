package engine_test

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// describeAwaited returns "after ID…" for a resource whose plan depends on others, and else its status and reason.
func describeAwaited(o *model.Result) string {
	if o.Status != model.MayRun {
		return fmt.Sprintf("%s: %s", o.Status, o.Reason)
	}
	text := "after"
	for _, c := range o.Causes {
		if c.Kind == model.CauseUpstream {
			text += " " + c.Object.Name
		}
	}
	return text
}

// waitsFor returns the error of a Check that had this number of failures because the objects are missing.
func waitsFor(failures int, objects ...model.Object) error {
	return model.WaitError{Err: errScripted, Objects: objects, Refusals: failures}
}

func TestPlanAcceptsAMissingObjectThatAnEarlierResourceProvides(t *testing.T) {
	path, program := model.PathObject, model.Object{Kind: model.ObjectProgram, Name: "psql"}
	with := func(path *model.Path, uses ...string) model.Resource {
		r := owningPath("/srv/app")
		r.Path, r.Objects.Uses = path, uses
		return r
	}
	role := owningPath("/other")
	role.Origin.Instances = []string{"database#shop"}
	for _, row := range []struct {
		name       string
		earlier    model.Resource
		missing    model.Object
		isProvided bool
	}{
		{"its own path", owningPath("/srv/app"), path("/srv/app"), true},
		{"not another path", owningPath("/srv/app"), path("/srv/web"), false},
		{"not a path that it removes", claiming(model.ClaimRemoves, path("/srv/app")), path("/srv/app"), false},
		{"an account", claiming(model.ClaimProvides, model.GroupObject("app")), model.GroupObject("app"), true},
		{
			"not an object of another kind", claiming(model.ClaimFills, path("/srv")),
			model.Object{Kind: "mount", Name: "/srv/app"},
			false,
		},
		{"the resource itself", owningPath("/other"), model.Object{Kind: "t", Name: "a"}, true},
		{"its role instance", role, model.Object{Kind: "database", Name: "shop"}, true},
		{"a program in bin", owningPath("/usr/local/bin/psql"), program, true},
		{"not a file with the name of the program", owningPath("/etc/psql"), program, false},
		{
			"a path in a directory that it fills", claiming(model.ClaimFills, path("/srv/app")), path("/srv/app/bin"),
			true,
		},
		{"not a path in an empty directory", owningPath("/srv/app"), path("/srv/app/bin"), false},
		{"a path behind a symlink", with(&model.Path{IsLeaf: true}, "/opt/app"), path("/srv/app/bin"), true},
		{"a parent that it creates", with(&model.Path{CreatesParents: true}), path("/srv"), true},
		{"not a parent that it needs", owningPath("/srv/app"), path("/srv"), false},
	} {
		t.Run(row.name, func(t *testing.T) {
			want := "failed: broken"
			if row.isProvided {
				want = "after t#a"
			}
			w := planScripted(t, scripted{name: "a", resource: row.earlier, decision: decidesToAct}, scripted{name: "b", checkErr: waitsFor(1, row.missing)})
			if got := describeAwaited(w.result("b")); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestPlanOfAResourceWhoseCheckCannotSucceedYet(t *testing.T) {
	const advice = "failed: broken; if t#key creates it, add require: t#key"
	key, cert, other := scriptedFile("key", "/key"), scriptedFile("cert", "/cert"), scriptedFile("other", "/other")
	command, nginx := scripted{name: "command", decision: decidesToAct}, scriptedPackage("nginx")
	service := scripted{name: "service", resource: serviceResource("db.service"), decision: decidesToAct}
	noKey, unready := waitsFor(1, model.PathObject("/key")), model.UnreadyError{Err: errScripted}
	both := []model.Object{model.PathObject("/key"), model.PathObject("/cert")}
	off, absent := key, key
	off.resource.Off, absent.decision.Action = &model.Off{Reason: "when is false"}, model.ActionRemove
	for _, row := range []struct {
		name      string
		jobs      int
		resources []scripted
		want      string // of b
	}{
		{"each of two errors needs a provider", 1, []scripted{key, {name: "b", checkErr: waitsFor(2, both...)}}, "failed: broken"},
		{"two providers are both named", 1, []scripted{key, cert, {name: "b", checkErr: waitsFor(2, both...)}}, "after t#cert t#key"},
		{"one of two alternatives is enough", 1, []scripted{key, {name: "b", checkErr: waitsFor(1, both...)}}, "after t#key"},
		{"a provider that needs no change creates nothing", 1, []scripted{{name: "key", resource: key.resource}, {name: "b", checkErr: noKey}}, "failed: broken"},
		{"a planned removal creates nothing", 1, []scripted{absent, {name: "b", checkErr: noKey}}, "failed: broken"},
		{"a later provider is suggested", 1, []scripted{{name: "b", checkErr: noKey}, key}, advice},
		{"a later provider that is disabled is not suggested", 1, []scripted{{name: "b", checkErr: noKey}, off}, "failed: broken"},
		{"several jobs do not keep the manifest's order", 4, []scripted{key, {name: "b", checkErr: noKey}}, advice},
		{"several jobs keep indirect dependencies", 4, []scripted{key, {name: "a", needs: "key"}, {name: "b", needs: "a", checkErr: noKey}}, "after t#key"},
		{"a command may create anything", 1, []scripted{command, {name: "b", checkErr: noKey}}, "after t#command"},
		{"a package is likelier than a command", 1, []scripted{command, nginx, {name: "b", checkErr: noKey}}, "after t#nginx"},
		{"a required resource is likelier than a package", 1, []scripted{nginx, other, {name: "b", require: "other", checkErr: noKey}}, "after t#other"},
		{"an implicit dependency on another file is not a provider", 1, []scripted{other, {name: "b", needs: "other", checkErr: noKey}}, "failed: broken"},

		{"an ordinary error needs a dependency", 1, []scripted{nginx, {name: "b", checkErr: errScripted}}, "failed: broken"},
		{"a missing program waits for an earlier package", 1, []scripted{command, nginx, {name: "b", checkErr: unready}}, "after t#nginx"},
		{"a missing program fails without an earlier package", 1, []scripted{other, {name: "b", checkErr: unready}}, "failed: broken"},
		{"a client waits for an earlier service", 1, []scripted{service, {name: "b", checkErr: unready}}, "after t#service"},
		{"a service does not wait for an earlier service", 1, []scripted{service, {name: "b", resource: serviceResource("b.service"), checkErr: unready}}, "failed: broken"},
		{
			"AnyEdge accepts any dependency", 1,
			[]scripted{other, {name: "b", require: "other", about: other.about, checkErr: model.UnreadyError{Err: errScripted, AnyEdge: true}}},
			"after t#other",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := walkScripted(t.Context(), row.resources, model.Plan{}, engine.Options{Act: engine.Preview, Jobs: row.jobs})
			if got := describeAwaited(w.result("b")); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestPlanNamesTheLikeliestCreatorOfWhatIsMissing(t *testing.T) {
	earlier := []scripted{
		{name: "db", resource: serviceResource("db.service"), decision: decidesToAct},
		{name: "command", decision: decidesToAct},
		scriptedPackage("curl"),
		scriptedPackage("nginx-core"),
		scriptedFile("conf", "/etc/nginx.conf"),
		scriptedFile("unit", "/etc/systemd/system/nginx.service"),
	}
	service := serviceResource("nginx.service")
	for _, row := range []struct {
		name  string
		nginx scripted
		want  string
	}{
		{"a command before a service", scripted{require: "db command"}, "t#command"},
		{"a package before a command", scripted{require: "command curl"}, "t#curl"},
		{"a package of a similar name before another", scripted{require: "curl nginx-core"}, "t#nginx-core"},
		{"an earlier package instead of a required service", scripted{require: "db"}, "t#nginx-core"},
		{"the writer of its source before all", scripted{require: "nginx-core", reads: "conf"}, "t#conf"},
		{"a publisher before a package", scripted{require: "curl", subscribe: "conf"}, "t#conf"},
		{"for a service, its unit file but not its configuration", scripted{resource: service, subscribe: "conf unit"}, "t#unit"},
		{"for a service, its package without a direct dependency", scripted{resource: service, require: "command"}, "t#nginx-core"},
	} {
		t.Run(row.name, func(t *testing.T) {
			nginx := row.nginx
			nginx.name, nginx.checkErr = "nginx", errScripted
			if got := describeAwaited(planScripted(t, append(earlier, nginx)...).result("nginx")); got != "after "+row.want {
				t.Errorf("got %q, want after %s", got, row.want)
			}
		})
	}
}

func TestPlanNotesAMissingProgram(t *testing.T) {
	const missing = "the program rsync is missing"
	for _, row := range []struct {
		name    string
		earlier scripted
		require string
		want    string
	}{
		{"nothing installs it", scriptedFile("conf", "/conf"), "", missing + ": install it, or declare its package"},
		{"an earlier package may install it", scriptedPackage("tools"), "", missing + ", unless t#tools installs it"},
		{"no note if it requires a package", scriptedPackage("tools"), "tools", ""},
		{"its package comes earlier", scriptedPackage("rsync"), "", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			lacks := model.Decision{
				Act:   true,
				Lacks: []model.Object{{Kind: model.ObjectProgram, Name: "rsync"}},
			}
			b := planScripted(t, row.earlier, scripted{name: "b", require: row.require, decision: lacks}).result("b")
			if got := strings.Join(b.Notes(), "; "); got != row.want {
				t.Errorf("notes %q, want %q", got, row.want)
			}
		})
	}
}

// An obstacle is an error that Check expects Run to return.
func TestPlanReportsWhyAChangeWouldFail(t *testing.T) {
	noUser, noDirectory := model.MissingAccountError{Object: model.UserObject("app")}, fs.ErrNotExist
	for _, row := range []struct {
		name, require string
		obstacle      error
		mayFail       bool
		fails         model.Certainty
		warning, note string
	}{
		{name: "no obstacle"},
		{name: "a type can expect a failure", mayFail: true, fails: model.Maybe},
		{name: "an obstacle is a certain failure", obstacle: errScripted, fails: model.Yes, warning: "broken"},
		{name: "a command may remove an obstacle", require: "command", obstacle: errScripted, fails: model.Maybe, warning: "broken"},
		{name: "a permission error is only a warning, because the apply may run as root", obstacle: model.NotPermitted(errors.New("denied")), warning: "denied"},
		{name: "a missing directory", obstacle: noDirectory, fails: model.Yes, warning: noDirectory.Error()},
		{name: "a dependency may create a directory", require: "file", obstacle: noDirectory},
		{name: "a file creates no account", require: "file", obstacle: noUser, warning: noUser.Error()},
		{name: "a command may create an account", require: "command", obstacle: noUser, note: noUser.Error() + ", and no resource declares it: this fails unless t#command creates it"},
	} {
		t.Run(row.name, func(t *testing.T) {
			d := decidesToAct
			d.MayFail = row.mayFail
			if row.obstacle != nil {
				d.Obstacles = []error{row.obstacle}
			}
			b := planScripted(t, scripted{name: "command", decision: decidesToAct}, scriptedFile("file", "/conf"), scripted{name: "b", require: row.require, decision: d}).result("b")
			warning, note := strings.Join(b.Warnings(), "; "), strings.Join(b.Notes(), "; ")
			if b.Fails != row.fails || warning != row.warning || note != row.note {
				t.Errorf("fails %d, warning %q, note %q; want %d, %q, %q", b.Fails, warning, note, row.fails, row.warning, row.note)
			}
		})
	}
}
