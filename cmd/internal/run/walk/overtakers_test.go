package walk_test

import (
	"errors"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestAResourceThatHasOvertakenAPackageIsAskedAgain(t *testing.T) {
	nginx := declared{id: "package#nginx", isDue: true}
	vendor := declared{id: "repository#vendor", isDue: true}
	site := declared{id: "file#default", dueAfter: nginx.id, says: model.Decision{Action: model.ActionRemove}}
	reload := declared{id: "exec#reload", subscribes: site.id}
	setup := declared{id: "exec#setup", stoppedUntil: nginx.id}
	const first = "repository#vendor; package#nginx"
	check(t, []situation{{
		name:     "the package brings a file that has to be absent",
		declared: []declared{nginx, site, reload, vendor}, acts: first + "; file#default; exec#reload",
		says: []string{"file#default changed", "it was processed before package#nginx, which waited for repository#vendor"},
	}, {
		name:     "it starts a service that has to be stopped",
		declared: []declared{nginx, {id: "service#nginx", dueAfter: nginx.id, keepsAnswer: true}, vendor}, acts: first + "; service#nginx",
	}, {
		name:     "it changes the answer of a guard, and a later resource mends the result",
		declared: []declared{nginx, setup, vendor, {id: "file#list", dueAfter: setup.id}}, acts: first + "; exec#setup; file#list",
	}, {
		name:     "the first walk keeps its order, and a command without a guard runs once",
		declared: []declared{nginx, site, {id: "exec#key"}, vendor, {id: "exec#deploy"}},
		acts:     "exec#key; " + first + "; exec#deploy; file#default",
	}, {
		name:     "a resource above the package has had its turn",
		declared: []declared{setup, nginx, site, vendor}, acts: first + "; file#default",
	}, {
		name:     "so has one for which the package waits",
		declared: []declared{nginx, setup, {id: vendor.id, isDue: true, requires: setup.id}}, acts: first,
	}, {
		name:     "a package that changes nothing makes nothing due",
		declared: []declared{{id: nginx.id}, {id: "file#list", dueAfter: vendor.id}, vendor}, acts: "repository#vendor",
	}, {
		name:     "no second walk follows if nothing is due",
		declared: []declared{nginx, {id: "file#motd"}, {id: "exec#log", isAllowed: true}, vendor}, acts: "exec#log; " + first,
	}, {
		name:     "a check that fails after the package is a failure",
		declared: []declared{nginx, {id: "file#conf", checkError: errors.New("is a directory"), errorAfter: nginx.id}, vendor},
		acts:     first, says: []string{"file#conf failed: is a directory"},
	}, {
		name:     "after a failure a note names what is due",
		declared: []declared{nginx, site, vendor, failing}, acts: first + "; exec#backup fails",
		says: []string{"exec#backup failed", "run: file#default now needs a change"},
	}, {
		name:     "a plan says what may run",
		declared: []declared{nginx, site, reload, setup, {id: "file#motd"}, vendor}, isPlan: true,
		says: []string{"file#default may_run", "exec#reload may_run: if file#default changes", "exec#setup may_run", "file#motd stable"},
	}, {
		name:     "a saved plan refuses what it has not shown",
		declared: []declared{nginx, site, vendor}, savedPlan: []string{nginx.id, vendor.id}, acts: first,
		says: []string{"stop: file#default: the plan said it is unchanged"},
	}})
}
