package identity

import (
	"reflect"
	"strconv"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/checkout"
)

const ciProject = "https://github.com/acme/shop"

// nextJob is a local CI job in /builds/1. The previous job of its project ran in /builds/0, which still exists.
func nextJob(r *Run) {
	r.Host = Host{}
	r.Commit = nil
	r.Manifest.Path = "/builds/1/settle.yaml"
	r.Job = checkout.Job{Project: ciProject, File: "settle.yaml", Dir: "/builds/1"}
	r.State = State{LastPath: "/builds/0/settle.yaml", SameNameFile: "/builds/0/settle.yaml"}
	r.Visit = Visit{Pipeline: &Pipeline{Project: ciProject, File: "settle.yaml", Checkouts: map[string]string{r.State.LastPath: "/builds/0"}}}
	r.Exists = func(string) bool { return true }
}

func outsideCI(r *Run)      { r.Job = checkout.Job{} }
func otherCIProject(r *Run) { r.Job.Project = "https://git.example.org/acme/shop" }
func otherCIFile(r *Run)    { r.Job.File = "staging.yaml" }

func TestWhichCheckoutsAJobRecords(t *testing.T) {
	own := map[string]string{"/builds/1/settle.yaml": "/builds/1"}
	previous := map[string]string{"/builds/0/settle.yaml": "/builds/0"}
	both := map[string]string{"/builds/0/settle.yaml": "/builds/0", "/builds/1/settle.yaml": "/builds/1"}
	for _, c := range []struct {
		name            string
		edit            edit
		saved, admitted map[string]string
	}{
		{"the next job", func(*Run) {}, both, both},
		{"the first job", func(r *Run) { r.Visit = Visit{} }, own, own},
		{"the previous checkout was deleted", func(r *Run) { r.Exists = func(string) bool { return false } }, own, own},
		{"another project", otherCIProject, own, own},
		{"another file", otherCIFile, own, own},
		{"outside CI", outsideCI, previous, nil},
		{"a manifest without a name", func(r *Run) { r.Manifest.Path = "" }, previous, nil},
	} {
		a := admit([]edit{nextJob, c.edit})
		if got := DecodeVisit(a.Visit.Encode()).Pipeline.Checkouts; !reflect.DeepEqual(got, c.saved) {
			t.Errorf("%s: the state gets %v, want %v", c.name, got, c.saved)
		}
		if got := a.Pipeline.Checkouts; !reflect.DeepEqual(got, c.admitted) {
			t.Errorf("%s: the run gets %v, want %v", c.name, got, c.admitted)
		}
	}
}

func TestAHostRecordsTheNewestOriginsOfJobs(t *testing.T) {
	r := newRun()
	r.Job = checkout.Job{Project: ciProject, File: "settle.yaml", Dir: "/builds/0"}
	var want []string
	for n := range maxOrigins + 2 {
		r.Host.Origin = strconv.Itoa(n)
		r.Visit = r.Admit().Visit
		r.Visit = r.Admit().Visit // a second job in the same directory adds nothing
		want = append(want, r.Host.Origin)
	}
	if got := r.Visit.Pipeline; !reflect.DeepEqual(got.Origins, want[2:]) || got.Checkouts != nil {
		t.Errorf("got %+v, want only the origins %v", got, want[2:])
	}
}
