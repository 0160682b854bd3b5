package identity

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/model"
)

// Run is a plan or an apply, with what the state knows of earlier runs.
type Run struct {
	ID                   string // as in the report
	IsPlan, IsPartial    bool
	Adopt, Older, Follow bool      // the flags
	Started, Now         time.Time // Started is that of the report, which has whole seconds

	Manifest Manifest
	State    State
	Host     Host
	Commit   *Commit      // nil if the run has no commit to compare
	Job      checkout.Job // zero outside CI; over ssh it is the operator's
	Visit    Visit

	// Exists reports whether this machine has a path.
	Exists func(path string) bool
	// CountPruned returns how many objects the apply would prune with --adopt, at most.
	CountPruned func() int
}

// Manifest is the manifest of a run.
type Manifest struct {
	Name, FormerName string
	Path             string // absolute; "" without a name, and for standard input
	Edition          int
}

// State is what the state directory has for a manifest.
type State struct {
	IsOfFormerName bool   // the run has opened the state of the former name
	IsStrange      bool   // that state has objects, and this manifest declares none of them
	IsTwofold      bool   // the former name has a state beside that of the present name
	IsFormerPaused bool   // that state is paused
	Heir           string // a third name that has got the state of the former name, while this one has none

	NewName          string // for which a manifest has given up the name of this one
	IsGivenUpForGood bool   // that was the way back from this name

	LastPath string // of the manifest from which the state was last applied
	Rival    string // LastPath, if that is another file which still exists, and which the command does not name
	HasWork  bool   // refreshes are owed, or work is unfinished
	// FindTwin returns another manifest of the machine whose objects this one mostly declares, or "". It is nil unless the state is new.
	FindTwin func() string
	// IsIdle reports whether another manifest has a state to which nothing has been written since a time.
	IsIdle func(name string, since time.Time) bool
}

// Host is what the inventory says of the machine.
type Host struct {
	Name      string // "" for a local run without --as
	IsOverSSH bool
	Origin    string // over ssh: a digest of the operator's directory
	IsListed  bool   // the run has a file of hosts
	HasGroups bool
	Values    []string // the names of its variables

	ReadsGroups, ReadsPeers bool // the manifest does
	// ListLacking returns those of some variables that the manifest declares, and for which a local run has no value.
	ListLacking func(names []string) []string
	FindMachine MachineFinder // set over ssh
}

// Commit is the checkout from which a run applies.
type Commit struct {
	model.Checkout
	Has      func(commit string) model.Certainty // the commit, or the same changes
	HasCopy  func(model.Authorship) bool         // it is asked only with --follow, whose clone lacks what was never pushed
	FindEdit func() string                       // returns a file that differs from the commit, or ""
}

// Admission is the result of the rules.
type Admission struct {
	Findings []Finding // in the order of the rules. A refusal is the last
	Visit    Visit     // to save before the first change, unless the run is refused

	// IsSameProject says that the state was last applied from another checkout of this manifest, such as that of a timer.
	IsSameProject bool
	OtherName     string   // under which the host has been applied too. Nothing is pruned then
	Pipeline      Pipeline // the checkouts of the run's CI project, including its own; empty outside CI
}

// judgement is a run while the rules are asked.
type judgement struct {
	*Run
	hasLast model.Certainty // whether the checkout has the commit that was last applied; Yes without one
	twin    string          // as in Visit
}

// Admit asks the rules, up to the first that refuses the run.
func (r *Run) Admit() Admission {
	j := &judgement{Run: r, hasLast: r.findLastCommit(), twin: r.nameTwin()}
	a := Admission{Visit: r.Visit, IsSameProject: j.isSameProject()}
	for _, rule := range rules {
		f := rule.find(j)
		if f == nil {
			continue
		}
		f.Rule = rule.name
		if f.Level == RefusesApply && r.IsPlan {
			f.Level = WarnsOfRefusal
		}
		if a.Findings = append(a.Findings, *f); f.IsRefusal() {
			return a
		}
	}
	a.rememberCommit(r)
	a.rememberHost(r)
	a.rememberJob(r)
	a.Visit.WasTold = a.Visit.WasTold || j.lacksGroups()
	a.Visit.IsRenamed = j.takesOver()
	switch a.Visit.Twin = j.twin; {
	case j.twin == "":
		a.Visit.TwinSince = time.Time{}
	case r.Visit.Twin == "":
		a.Visit.TwinSince = r.Now
	}
	return a
}

// findLastCommit reports whether the checkout has the commit that was last applied. With --follow, a commit
// that a person has applied stands only until a pull has found it, or a copy of it.
func (r *Run) findLastCommit() model.Certainty {
	last := r.Visit.Commit
	switch {
	case r.Commit == nil, last == "", last == r.Commit.Commit:
		return model.Yes
	case r.Older:
		return model.No
	case r.Follow && r.Visit.IsPulled:
		return model.Yes
	}
	has := r.Commit.Has(last)
	if has != model.Yes && r.Follow && !r.Host.IsOverSSH && r.Commit.HasCopy(r.Visit.Authorship) {
		return model.Yes
	}
	return has
}

// nameTwin returns the manifest whose objects the first apply has mostly declared, as long as that manifest is not applied again.
func (r *Run) nameTwin() string {
	switch known := r.Visit.Twin; {
	case known != "" && known != r.Manifest.FormerName && r.State.IsIdle(known, r.Visit.TwinSince):
		return known
	case r.State.FindTwin != nil && !r.State.IsTwofold:
		return r.State.FindTwin()
	}
	return ""
}

// NameFile returns the path of a manifest in the repository of its checkout.
func NameFile(project model.Checkout, path string) string {
	return project.Prefix + filepath.Base(path)
}

func (j *judgement) isSameProject() bool {
	if j.takesOver() || j.Visit.FindPipeline(j.Job).HasManifest(j.State.LastPath) {
		return true
	}
	if j.Commit == nil || j.Commit.Commit == "" || j.hasLast != model.Yes {
		return false
	}
	return model.JoinsCheckouts.In(j.Manifest.Edition) && j.Visit.IsOfFile(NameFile(j.Commit.Checkout, j.Manifest.Path), j.State.LastPath)
}

// takesOver reports whether the run takes over the state of the former name, or a killed run has begun to.
func (j *judgement) takesOver() bool { return j.State.IsOfFormerName || j.Visit.IsRenamed }

// rememberCommit makes the commit of a run the last one. A part of an older commit leaves the rest of the newer one in place.
func (a *Admission) rememberCommit(r *Run) {
	if r.Commit == nil || r.Commit.Commit == "" || r.Older && r.IsPartial {
		return
	}
	v, project := &a.Visit, r.Commit.Checkout
	if project.Commit != v.Commit {
		v.Former = new(v.Applied)
		v.Applied = Applied{Commit: project.Commit, Run: r.ID, By: project.By, At: r.Started.UTC(), Authorship: project.Authorship}
		if v.Undone != project.Commit {
			v.Undone = ""
		}
	}
	if r.Follow {
		v.IsPulled, v.PulledOn = true, r.Started.UTC().Truncate(day) // so that few pulls write the visit
	}
	v.Edition, v.File, v.Path = r.Manifest.Edition, NameFile(project, r.Manifest.Path), r.Manifest.Path
}

// rememberHost notes the name of the host, and what the inventory gives it, for a later run without the inventory.
func (a *Admission) rememberHost(r *Run) {
	if r.Host.Name == "" {
		return
	}
	v := &a.Visit
	if model.GuardsHostIdentity.In(r.Manifest.Edition) {
		a.OtherName = r.findOtherName()
	}
	if a.OtherName == "" {
		v.Names = []string{r.Host.Name}
	}
	if r.Host.IsListed {
		v.HasGroups, v.ReadsPeers = r.Host.HasGroups, r.Host.ReadsPeers
	}
	v.Values = slices.DeleteFunc(slices.Clone(r.Host.Values), func(name string) bool { return strings.HasPrefix(name, "ansible_") })
}

// findOtherName returns another name under which the host has been applied, or "".
func (r *Run) findOtherName() string {
	if r.Host.Name == "" || r.Adopt {
		return ""
	}
	return cmp.Or(slices.DeleteFunc(slices.Clone(r.Visit.Names), func(name string) bool { return name == r.Host.Name })...)
}
