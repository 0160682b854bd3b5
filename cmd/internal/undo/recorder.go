package undo

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/portable"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// Recorder writes the undo record of an apply. A nil Recorder records nothing.
type Recorder struct {
	Store     Store
	Run       string
	Rollout   time.Time // see run.Request
	Reversers func() map[string]model.Reverser
	Creations []*model.Creation // the ownership records before the run
	// LastStateOf returns the last state of a resource before the run. It may be nil.
	LastStateOf func(*model.Resource) string
	// Start returns which health checks passed before the first change.
	Start func() map[string]bool
	// WasRunning reports whether a service was running before the first change.
	WasRunning func(id string) bool
	// Current returns the whole manifest and its secrets, which can change as the run reads facts.
	Current       func() (whole *model.Manifest, secrets []string)
	Redact        func(string) string      // redacts those secrets
	Portable      func() *portable.Secrets // returns the secrets that the state must not contain; nil unless it travels
	Tokens        func() []string          // returns the undeclared secrets, such as NPM_TOKEN; may be nil
	ReadHold      func() []byte
	Digester      func() Digester
	Questions     func() []byte // returns the health checks stored for `settle check`; may be nil
	ReadFreeSpace func(dir string) (bytes int64, isKnown bool)
	// Fingerprint returns the checked-out release of resources. If it is nil, no step has a release.
	Fingerprint         func(ctx context.Context, ids ...string) *Release
	HashInputs          func(ctx context.Context) TrackedInputs // returns seal.Inputs; needed with Fingerprint
	HasSucceeded        func() bool                             // returns seal.HasSucceeded; may be nil
	HasNothingToRestore bool                                    // see start.HasNothingToRestore

	mu        sync.Mutex
	record    *Record // nil before the first step, unless inherited from an earlier run
	hasBegun  bool
	described map[itemKey]int
	linked    map[string]bool // resources whose dependencies this run has recorded
	former    map[model.Object][]*model.Creation
	access    map[model.Object][]model.Object // by user; see listLostAccess
	indexed   *model.Manifest
	byID      map[string]*model.Resource // the resources of indexed
	deletable []deletableRecord
	notes     []string // reported with the next resource that finishes
}

type itemKey struct {
	model.Object
	part string
}

// maxWait is how long a later run may still verify a record. After that, a regression may have other causes.
const maxWait = 24 * time.Hour

// Inherit continues the record from FindOpen if it still needs verification, and closes it otherwise.
func (c *Recorder) Inherit(open *Record) error {
	if open == nil {
		return nil
	}
	if !open.needsVerification() {
		return c.Store.Close(open)
	}
	c.record = open
	return nil
}

func (r *Record) needsVerification() bool {
	if r.Verdict == VerdictGiven || r.begun != nil || !r.HasChanged() {
		return false
	}
	return model.AgeOfRun(r.Runs[0], time.Now()) <= maxWait
}

// Record returns the current undo record, or nil.
func (c *Recorder) Record() *Record {
	if c == nil {
		return nil
	}
	return c.record
}

// Pending identifies a step between BeginStep and EndStep.
type Pending struct {
	step    int
	isThere bool
}

// BeginStep takes snapshots of the objects that resource n of walked is about to change, and syncs them to disk. For a
// removal, left is the orphaned object. After an error, the change must not be made.
func (c *Recorder) BeginStep(ctx context.Context, walked *model.Manifest, n int, checked *model.Result, left ...model.Object) (Pending, error) {
	if c == nil || !IsRecorded(&walked.Resources[n]) {
		return Pending{}, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.begin(); err != nil {
		return Pending{}, c.addNotes(err)
	}
	if err := c.addStep(ctx, walked, n, checked, left); err != nil {
		c.index()
		return Pending{}, c.addNotes(err)
	}
	c.makeRoom() // the change itself needs space too
	return Pending{len(c.record.steps) - 1, true}, nil
}

// addNotes appends the pending notes to err, because EndStep will not report them for this resource.
func (c *Recorder) addNotes(err error) error {
	for _, note := range c.notes {
		err = fmt.Errorf("%w; %s", err, note)
	}
	c.notes = nil
	return err
}

func (c *Recorder) addStep(ctx context.Context, walked *model.Manifest, n int, checked *model.Result, left []model.Object) error {
	r := &walked.Resources[n]
	whole, secrets := c.Current()
	e := &entry{Step: c.newStep(whole, r, checked), Edges: map[string][]string{}}
	if err := c.takeSnapshots(ctx, e, r, checked); err != nil {
		return err
	}
	if r.HasDecodedUndoCommand() && c.Fingerprint != nil {
		e.Step.Release = c.Fingerprint(ctx, r.ID())
	}
	isDownload := r.Type == "archive" && e.Step.Irreversible == ""
	if (r.Type == "file" || isDownload) && c.LastStateOf != nil {
		e.Step.LastState = c.LastStateOf(r)
	}
	c.noteSecrets(e, r, checked, secrets)
	c.link(e, walked, n)
	noteRestarts(e.Items, walked)
	e.Step.Followers = listFollowers(walked, n)
	e.Step.Objects = c.noteObjects(e, slices.Concat(left, c.listLostAccess(checked)), checked.Traces)
	if c.Portable != nil {
		e.Step.Irreversible = c.Redact(e.Step.Irreversible) // it may name a path
		if slices.ContainsFunc(e.Items, isPrivate) {
			return c.addSplit(e)
		}
		e.Secrets = nil // the list would reveal that a word in an id is a password
	}
	// Skip the fsync while the record has no snapshots: there is no rollback yet that this step could block.
	return c.record.add(e, len(e.Items)+len(c.record.items) > 0)
}

// IsRecorded reports whether a change of r is added to the undo record. Check-only resources, reboots and pairs are not.
func IsRecorded(r *model.Resource) bool {
	about := r.Spec.About()
	return !about.Check && !about.Process.Reboots && r.Pair == nil
}

// begin creates the undo record, or adds this run to the inherited record. Later calls do nothing.
func (c *Recorder) begin() error {
	if c.hasBegun {
		return nil
	}
	held := DecodeHolds(c.ReadHold()).listRecords()
	c.deletable = c.Store.listDeletable(held, c.Portable != nil)
	c.makeRoom()
	if c.record == nil {
		created, err := c.Store.create(c.Run, slices.Max(append(held, "")))
		if err != nil {
			return fmt.Errorf("create the record for undo in %s: %w", c.Store, model.WithoutPath(err))
		}
		c.record = created
	} else if err := c.Store.makeNewest(c.record); err != nil {
		return fmt.Errorf("continue the record for undo in %s: %w", c.Store, model.WithoutPath(err))
	}
	c.former, c.access = map[model.Object][]*model.Creation{}, map[model.Object][]model.Object{}
	names := resolver{}
	for _, creation := range c.Creations {
		o := names.resolve(creation.Object)
		c.former[o] = append(c.former[o], creation)
		if prune.IsAccess(creation) {
			name, _ := prune.SplitAccount(o.Name)
			c.access[model.UserObject(name)] = append(c.access[model.UserObject(name)], o)
		}
	}
	c.index()
	whole, _ := c.Current()
	s := &start{Run: c.Run, Before: c.Start(), Rollout: c.Rollout, Digest: c.Digester().digestManifest(whole)}
	s.Again, s.HasNothingToRestore = whole.Again, c.HasNothingToRestore
	if c.Questions != nil {
		s.Questions = string(c.Questions())
	}
	err := c.record.add(&entry{Start: s}, false)
	c.hasBegun = err == nil
	return err
}

// index rebuilds the lookup tables from the record, discarding anything from an entry that was not written.
func (c *Recorder) index() {
	c.described, c.linked = map[itemKey]int{}, map[string]bool{}
	for n, it := range c.record.items {
		c.described[itemKey{it.Object, it.Part}] = n
	}
}

func (c *Recorder) newStep(whole *model.Manifest, r *model.Resource, checked *model.Result) *step {
	if c.indexed != whole {
		c.indexed = whole
		c.byID = make(map[string]*model.Resource, len(whole.Resources))
		for i := range whole.Resources {
			if declared := &whole.Resources[i]; !declared.IsDisabled() {
				c.byID[declared.ID()] = declared
			}
		}
	}
	return &step{
		ID: r.ID(), Pos: r.Pos, Instances: r.Origin.Instances, Subscribers: r.Subscribers, Pins: r.Undo.Pins,
		Irreversible: explainIrreversible(r, checked), Sum: sumChange(r, checked),
		HasUndoFalse: r.Undo.Stays, IsSensitive: r.Sensitive,
		IsOnRequest: r.OnRequest,
		Remainder:   cmp.Or(checked.Reversal, &model.Reversal{}).Remainder,
		Removes:     r.Removal || checked.Action == model.ActionRemove, IsRemoval: r.Removal, IsUndeclared: c.byID[r.ID()] == nil,
	}
}

// explainIrreversible describes the irreversible part of a change, or returns "".
func explainIrreversible(r *model.Resource, checked *model.Result) string {
	switch {
	case r.Undo.Stays:
		return ""
	case checked.Reversal == nil:
		return "its type cannot describe this change"
	}
	return checked.Reversal.Lasting
}

// sumChange returns the fingerprint of a change: a SHA-256 of its diff and command, followed by Reversal.Goal.
func sumChange(r *model.Resource, checked *model.Result) string {
	if checked.Status == statusWatched {
		return ""
	}
	sum := sha256.Sum256([]byte(checked.Change.DiffSum + "\x00" + identifyCommand(r)))
	return fmt.Sprintf("%x%s", sum, cmp.Or(checked.Reversal, &model.Reversal{}).Goal)
}

// identifyCommand returns the text of a command that a hold compares.
func identifyCommand(r *model.Resource) string {
	shown := r.Spec.About().Shown
	return r.Origin.SelfDirs.MakeRelative(cmp.Or(shown.Compared, shown.Command))
}

// noteObjects returns objects plus the objects that traces change, and adds their ownership records from before the run to
// e.
func (c *Recorder) noteObjects(e *entry, objects []model.Object, traces []model.Trace) []model.Object {
	objects = slices.Clone(objects)
	names := resolver{}
	for _, t := range traces {
		if t.How != model.TraceSeen { // TraceSeen changes nothing, so there is nothing to roll back
			objects = append(objects, t.Object)
		}
	}
	for n := range objects {
		objects[n] = names.resolve(objects[n])
	}
	if c.Portable != nil { // a name with a secret has no ownership record to restore
		objects = slices.DeleteFunc(objects, func(o model.Object) bool { return c.hasSecret(o.Name) })
	}
	for _, o := range objects {
		if _, isKnown := c.record.creations[o]; !isKnown {
			e.Creations = append(e.Creations, creations{o, c.former[o]})
		}
	}
	return objects
}

// EndStep records the outcome of a step. traces is the number of o.Traces that BeginStep already recorded.
func (c *Recorder) EndStep(ctx context.Context, p Pending, o *model.Result, traces int) error {
	if !p.isThere {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	e := &entry{End: &end{Step: p.step, Outcome: outcomeNothing, Own: map[int]string{}}}
	switch {
	case o.Status == model.Changed:
		e.End.Outcome = outcomeChanged
	case o.Began && o.Status != model.Stable:
		e.End.Outcome = outcomeFailed
	case o.Status != model.Stable && c.hasMadeParent(ctx, c.record.steps[p.step]):
		e.End.Outcome = outcomeParents
	}
	e.End.Objects = c.noteObjects(e, nil, o.Traces[min(traces, len(o.Traces)):])
	for _, part := range c.record.steps[p.step].Items {
		if n, ok := c.described[itemKey{c.record.items[part].Object, model.Whole}]; ok && c.record.items[n].isContent() {
			e.End.Own[n] = c.readSum(ctx, n)
		}
	}
	err := c.record.add(e, false)
	if o.Status == model.Changed {
		c.makeRoom() // this record is now usable, so the previous one may be deleted
		c.noteLargeCopy(c.record.steps[p.step])
	}
	if o.ID != "" { // a result without an id is not reported
		o.Note(c.notes...)
		c.notes = nil
	}
	return err
}

// hasMadeParent reports whether a step created a parent directory, which may be all that a failed download did.
func (c *Recorder) hasMadeParent(ctx context.Context, s *step) bool {
	if s.Removes || c.record.findIrreversible(s) != "" { // the irreversible change was not made, and must not block a rollback
		return false
	}
	dirs := map[model.Object]bool{}
	for _, n := range s.Items {
		dirs[model.PathObject(filepath.Dir(c.record.items[n].Name))] = true
	}
	return slices.ContainsFunc(s.Items, func(n int) bool {
		it := c.record.items[n]
		wasMissing := dirs[it.Object] && it.ID == s.ID && it.Former.IsAbsent
		return wasMissing && !slices.Contains([]string{"", it.Former.Sum}, c.readSum(ctx, n))
	})
}

// Seal records the verification state, and the objects' checksums after the run. If asksAgain is set, a run that continues
// the record reruns the health checks for its own baseline.
func (c *Recorder) Seal(ctx context.Context, verdict Verdict, asksAgain bool) error {
	if c.Record() == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &seal{After: map[int]string{}, Verdict: verdict, DropsBaseline: asksAgain}
	e := &entry{Seal: s}
	for n, it := range c.record.items {
		if it.Former.Sum == "" || it.sumAfterRun != "" {
			continue
		}
		s.After[n] = c.readSum(ctx, n)
		if it.isContent() && s.After[n] != it.sumAfterStep {
			e.Mixed = append(e.Mixed, n)
		}
	}
	if len(s.After) == 0 && verdict == c.record.Verdict && !c.hasBegun {
		return nil
	}
	if whole, _ := c.Current(); verdict == VerdictNone {
		s.Digests.Manifest = c.Digester().digestWithSources(whole)
	}
	s.HasSucceeded = c.HasSucceeded != nil && c.HasSucceeded()
	c.sealReleases(ctx, s)
	err := c.record.add(e, true)
	if err != nil { // keep it in memory, or a rollback on a full disk would back up these objects as modified
		c.record.replay(e)
	}
	return err
}

// Close closes the undo record if it is verified or has no changes. Otherwise the record stays open for the next run.
func (c *Recorder) Close() error {
	r := c.Record()
	if r == nil {
		return nil
	}
	isOver := r.Verdict == VerdictGiven && r.begun == nil
	if isOver || !r.HasChanged() {
		return c.Store.Close(r)
	}
	r.log.release()
	return nil
}
