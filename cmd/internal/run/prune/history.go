package prune

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// history is what the applies of a manifest have left for the next pruning. The reports cannot
// tell it, because a converged run has none. Its text is one line of JSON, and then the id of each
// resource that has ever succeeded, after a mark and before a zero byte. found.go adds entries of its own.
type history struct {
	Failing map[string]int64 `json:"failing,omitempty"` // by id: since when the resource fails
	Stopped map[string]int64 `json:"stopped,omitempty"` // by id: see StoppedSince
	Waiting map[string]int64 `json:"waiting,omitempty"` // by id: since when its purge waits
	Emptied map[string]int64 `json:"emptied,omitempty"` // by path: since when a file of Files is empty or missing
	Edited  map[string]bool  `json:"edited,omitempty"`  // by id: see FailsToApplyEdit
	Hash    string           `json:"hash,omitempty"`    // in edition 3: see sumManifest
	Files   []string         `json:"files,omitempty"`   // the files with values or resources, relative to the manifest

	ids   []byte
	marks func() map[string]byte // by id; a converged run does not need them
}

// The marks of ids.
const (
	markSucceeded = '+'
	markCommand   = 'c' // a command with a guard or creates, which leaves something on the machine
	markFound     = 'f' // no id, but an entry of found.go
)

// readHistory reads the text of an earlier apply. A damaged first line is ignored.
func readHistory(text []byte, creations []*model.Creation) *history {
	s := &history{}
	head, ids, _ := bytes.Cut(text, []byte{'\n'})
	var presumed []*model.Creation
	if len(text) == 0 {
		presumed = creations
	} else if err := json.Unmarshal(head, s); err != nil {
		s = &history{}
		presumed = creations
	}
	s.ids = ids
	s.marks = sync.OnceValue(func() map[string]byte { return listMarks(ids, presumed) })
	return s
}

// listMarks returns history.marks. A state without a history has only its records to go by: the resources
// of presumed, and their subscribers, count as having succeeded.
func listMarks(ids []byte, presumed []*model.Creation) map[string]byte {
	marks := map[string]byte{}
	for _, c := range presumed {
		marks[c.ID] = markSucceeded
		for _, id := range c.Subscribers {
			marks[id] = markSucceeded
		}
	}
	for entry := range strings.SplitSeq(string(ids), "\x00") {
		if entry != "" && entry[0] != markFound {
			marks[entry[1:]] = entry[0]
		}
	}
	return marks
}

// findMark returns the mark of a resource, or 0 if it has never succeeded.
func (s *history) findMark(r *model.Resource, redact func(string) string) byte {
	return max(s.marks()[redact(r.ID())], s.marks()[redact(r.AliasID())])
}

// ListDepartedCommands returns the ids of the commands with a guard or creates that have left the manifest.
func (p *Records) ListDepartedCommands() (ids []string) {
	for entry := range bytes.SplitSeq(p.history.ids, []byte{0}) {
		if len(entry) == 0 || entry[0] != markCommand {
			continue
		}
		id := string(entry[1:])
		isRedacted := strings.Contains(id, "***") // it may be declared under its real id
		if p.declared()[id] == nil && !isRedacted {
			ids = append(ids, id)
		}
	}
	return ids
}

// EncodeHistory returns Options.Last for the next run. results are in the order of the manifest, and lack the
// resources that were not selected. waiting has PurgeWaitsSince by id; nil keeps what is recorded.
func (p *Records) EncodeHistory(results []model.Result, waiting map[string]int64) []byte {
	next := history{
		Failing: map[string]int64{},
		Stopped: map[string]int64{},
		Waiting: waiting,
		Emptied: p.history.Emptied,
		Edited:  map[string]bool{},
		Hash:    p.sumManifest(),
		Files:   p.history.Files,
	}
	if waiting == nil {
		next.Waiting = p.history.Waiting
	}
	m := p.Options.Whole
	next.ids = make([]byte, 0, 32*len(m.Resources))
	found := p.encodeFound(results)
	unselected := &model.Result{}
	for i := range m.Resources {
		r := &m.Resources[i]
		if len(results) > 0 && isResultOf(&results[0], r) {
			p.addResult(&next, r, &results[0])
			results = results[1:]
		} else {
			unselected.ID = r.ID()
			p.addResult(&next, r, unselected)
		}
	}
	head, _ := json.Marshal(next) // strings and numbers only
	return slices.Concat(head, []byte{'\n'}, next.ids, found)
}

// addResult adds to the next history what is known of a resource after its result.
func (p *Records) addResult(next *history, r *model.Resource, o *model.Result) {
	id := p.Options.Redact(o.ID)
	if mark := p.chooseMark(r, o); mark != 0 {
		next.ids = append(next.ids, mark)
		next.ids = append(next.ids, id...)
		next.ids = append(next.ids, 0)
	}
	if since, isStopped := p.followStopped(r, o, id); isStopped {
		next.Stopped[id] = since
	}
	since, fails := p.followFailing(o, id)
	if !fails {
		return
	}
	next.Failing[id] = since
	followsEdit := since == p.Options.Now && next.Hash != p.history.Hash
	if p.lacksEdit(id, o, followsEdit) {
		next.Edited[id] = true
	}
}

// followFailing returns the entry of history.Failing after a result. Only a success ends a failure.
func (p *Records) followFailing(o *model.Result, id string) (since int64, fails bool) {
	if isSuccess(o) {
		return 0, false
	}
	if since, fails = p.history.Failing[id]; fails {
		return since, true
	}
	return p.Options.Now, o.Status == model.Failed
}

// lacksEdit returns history.Edited for a failing resource. followsEdit says that it has first failed in this run,
// after an edit.
func (p *Records) lacksEdit(id string, o *model.Result, followsEdit bool) bool {
	if !model.WaitsForFailedEdits.In(p.Options.Whole.Edition) {
		return false
	}
	return followsEdit || p.history.Edited[id] || o.Change.DiffSum != ""
}

// chooseMark returns the mark of a resource after a result, or 0 for none.
func (p *Records) chooseMark(r *model.Resource, o *model.Result) byte {
	switch {
	case r.Off != "":
		return 0
	case !isSuccess(o):
		return p.history.findMark(r, p.Options.Redact)
	case isLastingCommand(r, o):
		return markCommand
	}
	return markSucceeded
}

// isLastingCommand reports whether a resource is a command that leaves something on the machine, and
// whose departure is worth a note.
func isLastingCommand(r *model.Resource, o *model.Result) bool {
	if r.Type != CommandType || r.Keep {
		return false
	}
	if len(o.Guards) == 0 && !r.Spec.About().Creates { // it runs in every apply
		return false
	}
	return !r.Spec.About().Check
}

func isSuccess(o *model.Result) bool { return o.Status == model.Stable || o.Status == model.Changed }

func isResultOf(o *model.Result, r *model.Resource) bool {
	ref, _ := model.ParseRef(o.ID)
	return ref == r.Ref
}

// FailsSince returns since when a resource has failed in every apply, in Unix nanoseconds.
func (p *Records) FailsSince(r *model.Resource) (since int64, fails bool) {
	since, fails = p.history.Failing[p.Options.Redact(r.ID())]
	return since, fails
}

// FailsToApplyEdit reports whether a resource has failed since an edit of the manifest, or with a change of
// content to make. It is false before edition 3.
func (p *Records) FailsToApplyEdit(r *model.Resource) bool {
	return model.WaitsForFailedEdits.In(p.Options.Whole.Edition) && p.history.Edited[p.Options.Redact(r.ID())]
}

// IsRepeated reports whether the last apply had this manifest with these values. It is false before edition 3.
func (p *Records) IsRepeated() bool { return p.history.Hash != "" && p.history.Hash == p.sumManifest() }

func (p *Records) sumManifest() string {
	if !model.SparesDaemonsInRepeatedRuns.In(p.Options.Whole.Edition) || !p.Options.Prune {
		return ""
	}
	return shorten(p.Options.Sum(p.Options.Whole.Hash))
}

// PurgeWaitsSince returns since when the purge of a directory has waited for a failure, or 0.
func (p *Records) PurgeWaitsSince(dir *model.Resource) int64 {
	return p.history.Waiting[p.Options.Redact(dir.ID())]
}

// HasSucceeded reports whether a resource has succeeded in an earlier apply.
func (p *Records) HasSucceeded(r *model.Resource) bool {
	return p.history.findMark(r, p.Options.Redact) != 0
}
