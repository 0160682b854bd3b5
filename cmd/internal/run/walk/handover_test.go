package walk_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestADepartingDaemonGivesUpItsPort(t *testing.T) {
	apache := []departed{oldDaemon}
	nginx := declared{id: "service#nginx", isDue: true, failsWhile: "apache"}
	brokenNginx := declared{id: "service#nginx", isDue: true, fails: true}
	failsAgain := declared{id: "service#nginx", isDue: true, fails: true, hasFailed: true}
	installs := traces(model.TraceCreated, model.PackageObject("nginx"))
	starting := declared{id: "package#nginx", isDue: true, says: installs, failsWhile: "apache"}
	starting.effect.Began = true
	configured := declared{id: "service#nginx", requires: "package#nginx", isDue: true}
	check(t, []situation{{
		name:     "it stops before the new service starts, and is removed afterwards",
		declared: []declared{nginx}, departed: apache,
		acts: "stop apache; service#nginx; remove service#apache",
		says: []string{"service#nginx note: stopped apache first"}, omits: []string{"suspended"},
	}, {
		name:     "it runs again when the new service fails",
		declared: []declared{brokenNginx}, departed: apache,
		acts: "stop apache; service#nginx fails; start apache",
		says: []string{"note: stopped apache first, and started it again"}, omits: []string{"suspended"},
	}, {
		name:     "it runs again when a later failure puts its removal off",
		declared: []declared{nginx, failing}, departed: apache,
		acts: "stop apache; service#nginx; exec#backup fails; start apache",
	}, {
		name:     "it keeps running when its removal waits already",
		declared: []declared{failing, nginx}, departed: apache,
		acts: "exec#backup fails; service#nginx fails",
	}, {
		name:     "it keeps running for a service that only stops",
		declared: []declared{{id: "service#cups", isDue: true, says: traces(model.TraceGone, model.UnitObject("cups"))}},
		departed: apache, acts: "service#cups; remove service#apache",
	}, {
		name:     "it stops before a new package, which may start a daemon",
		declared: []declared{starting}, departed: apache,
		acts: "stop apache; package#nginx; remove service#apache",
	}, {
		name:     "it serves on while the package of a declared service is installed",
		declared: []declared{{id: "package#nginx", isDue: true, says: installs}, configured}, departed: apache,
		acts: "package#nginx; stop apache; service#nginx; remove service#apache",
	}, {
		name:     "that package gets a second attempt without it",
		declared: []declared{starting, configured}, departed: apache,
		acts: "package#nginx fails; stop apache; package#nginx; service#nginx; remove service#apache",
	}, {
		name:     "a timer does not stop it again and again for the same failure",
		declared: []declared{failsAgain}, departed: apache,
		acts: "service#nginx fails", says: []string{"the services that have left the manifest were not stopped for it"},
	}, {
		name:     "a changed file may have mended that failure",
		declared: []declared{{id: "file#conf", isDue: true}, failsAgain}, departed: apache,
		acts: "file#conf; stop apache; service#nginx fails; start apache",
	}, {
		name:     "--again stops it for the same failure",
		declared: []declared{failsAgain}, departed: apache, again: true,
		acts: "stop apache; service#nginx fails; start apache",
	}, {
		name:     "a plan announces the stop",
		declared: []declared{nginx}, departed: apache, isPlan: true,
		says: []string{"service#nginx note: stops unit apache first, which has left the manifest"},
	}, {
		name:     "a plan announces no stop for a package without a daemon",
		declared: []declared{nginx}, departed: []departed{{id: "package#tool"}}, isPlan: true, omits: []string{"note:"},
	}, {
		name:     "the failure of a file says nothing of daemons",
		declared: []declared{{id: "file#conf", isDue: true, fails: true, hasFailed: true}}, departed: apache,
		acts: "file#conf fails; remove service#apache", omits: []string{"note:"},
	}, {
		name:     "after a killed run the stopped unit does not count as removed",
		declared: []declared{failing}, departed: apache, suspended: "service#apache",
		acts: "exec#backup fails; start apache",
		says: []string{"run: an earlier run has left apache stopped for its successor, and settle has started it again"},
	}, {
		name:     "after a killed run the removal finishes the handover",
		declared: []declared{nginx}, departed: apache, suspended: "service#apache",
		acts: "service#nginx; remove service#apache", omits: []string{"suspended", "record"},
	}, {
		name:     "a plan after a killed run starts nothing",
		declared: []declared{{id: "service#nginx", isStopped: true}}, departed: apache,
		suspended: "service#apache", isPlan: true,
		says: []string{"the apply starts it again unless that has taken its place"},
	}})
}
