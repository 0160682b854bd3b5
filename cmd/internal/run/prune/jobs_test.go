package prune_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// inJob makes the run a CI job in dir, of a project that also has a checkout in other.
func inJob(dir, other string) change {
	return func(o *prune.Options) {
		o.Path = dir + "/settle.yaml"
		o.Jobs = prune.Jobs{Dir: dir, Checkouts: map[string]string{o.Path: dir, other + "/settle.yaml": other}}
	}
}

func TestObjectsInTheCheckoutOfAnotherJob(t *testing.T) {
	job := inJob("/builds/1", "/builds/0")
	for _, c := range []struct {
		name, path string
		run        changes
		owner      string // the manifest file that keeps the record; "" if the object is pruned
	}{
		{"a file in the other checkout", "/builds/0/gen/out", changes{job}, "/builds/0/settle.yaml"},
		{"the other checkout itself", "/builds/0", changes{job}, "/builds/0/settle.yaml"},
		{"--adopt does not take it", "/builds/0/out", changes{job, adopting}, "/builds/0/settle.yaml"},
		{"a path through a symlink", "/link/out", changes{job, linked("/link", "/builds/0")}, "/builds/0/settle.yaml"},
		{"a file in the job's own checkout", "/builds/1/out", changes{job}, ""},
		{"a directory with a similar name", "/builds/00/out", changes{job}, ""},
		{"a file of the machine", "/srv/out", changes{job}, ""},
		{"the own checkout is inside the other", "/builds/0/inner/out", changes{inJob("/builds/0/inner", "/builds/0")}, ""},
		{"the other checkout is inside the own", "/builds/0/inner/out", changes{inJob("/builds/0", "/builds/0/inner")}, "/builds/0/inner/settle.yaml"},
	} {
		records := prune.Review(options(nil, recorded{madeFile("out", c.path)}, c.run...))
		if got := records.Creations[0].Rival; got != c.owner {
			t.Errorf("%s: the record belongs to %q, want %q", c.name, got, c.owner)
		}
		isPruned := len(records.Leftovers) == 1 && !records.Leftovers[0].Stay.IsSet()
		if isPruned != (c.owner == "") {
			t.Errorf("%s: pruned is %t", c.name, isPruned)
		}
	}
}

func TestObjectsBesideTheCheckoutOfAnotherJob(t *testing.T) {
	for _, c := range []struct {
		name     string
		declared declared
		isPruned bool
	}{
		{"the resource still declares ../data", declared{file("data", "/runner1/data")}, false},
		{"the resource declares ../data/token, and has created its parent", declared{file("data", "/runner1/data/token")}, false},
		{"the resource has another path now", declared{file("data", "/runner1/other")}, true},
		{"another resource declares ../data", declared{file("other", "/runner1/data")}, true},
		{"the resource is deleted", nil, true},
	} {
		records := prune.Review(options(c.declared, recorded{madeFile("data", "/runner0/data")}, inJob("/runner1/site", "/runner0/site")))
		if isPruned := len(records.Leftovers) == 1; isPruned != c.isPruned {
			t.Errorf("%s: pruned is %t", c.name, isPruned)
		}
	}
}

func TestJobsOfOneProjectShareTheirObjects(t *testing.T) {
	job := inJob("/builds/1", "/builds/0")
	owned := func(manifest string) recorded {
		return recorded{with(old, func(c *model.Creation) { c.Rival = manifest })}
	}
	applied := recorded{madeFile("old", "/srv/old", originStamp("first"))}
	origins := func(name string) change {
		return func(o *prune.Options) { o.Jobs.Origins = []string{sum(name)} }
	}
	testStays(t, []stayCase{
		{name: "kept earlier for a checkout of the project", recorded: owned("/builds/0/settle.yaml"), run: changes{job}, want: goes},
		{name: "kept for another manifest", recorded: owned("/home/ana/settle.yaml"), run: changes{job}, want: prune.RivalManifest},
		{name: "applied over ssh by an earlier job", recorded: applied, run: changes{named, from("second"), origins("first")}, want: goes},
		{name: "applied over ssh from elsewhere", recorded: applied, run: changes{named, from("second"), origins("second")}, want: prune.OtherOrigin},
	})
}
