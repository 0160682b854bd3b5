package prune

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// history holds what the applies of a manifest have left for the next pruning. The reports cannot
// tell it, because a converged run has none. Its text is one line of JSON, and then the id of each
// resource that has ever succeeded, after a mark and before a zero byte.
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
)

// readHistory reads the text of an earlier apply. Without one, the resources that have created
// something, and their subscribers, count as having succeeded.
func readHistory(text []byte, creations []*model.Creation) *history {
	s := &history{}
	head, ids, _ := bytes.Cut(text, []byte{'\n'})
	if len(text) > 0 && json.Unmarshal(head, s) != nil {
		s, text = &history{}, nil
	}
	s.ids = ids
	s.marks = sync.OnceValue(func() map[string]byte {
		marks := map[string]byte{}
		for i := 0; len(text) == 0 && i < len(creations); i++ {
			for _, id := range slices.Concat(creations[i].Subscribers, []string{creations[i].ID}) {
				marks[id] = markSucceeded
			}
		}
		for entry := range strings.SplitSeq(string(ids), "\x00") {
			if entry != "" {
				marks[entry[1:]] = entry[0]
			}
		}
		return marks
	})
	return s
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
		if id := string(entry[1:]); p.declared()[id] == nil && !strings.Contains(id, "***") {
			ids = append(ids, id)
		}
	}
	return ids
}

// EncodeHistory returns Options.Last for the next run. results are in the order of the manifest, and lack the
// resources that were not selected. waiting has PurgeWaitsSince by id; nil keeps what is recorded.
func (p *Records) EncodeHistory(results []model.Result, waiting map[string]int64) []byte {
	s, m, redact := p.history, p.Options.Whole, p.Options.Redact
	next := *s
	if waiting != nil {
		next.Waiting = waiting
	}
	next.Failing, next.Stopped, next.Edited, next.Hash = map[string]int64{}, map[string]int64{}, map[string]bool{}, p.sumManifest()
	ids := make([]byte, 0, 32*len(m.Resources))
	unselected := &model.Result{}
	for i := range m.Resources {
		r, o := &m.Resources[i], unselected
		if len(results) > 0 && isResultOf(&results[0], r) {
			o, results = &results[0], results[1:]
		} else {
			o.ID = r.ID()
		}
		id := redact(o.ID)
		if mark := s.chooseMark(r, o, redact); mark != 0 {
			ids = append(append(append(ids, mark), id...), 0)
		}
		if since, ok := p.followStopped(r, o, id); ok {
			next.Stopped[id] = since
		}
		switch since, fails := s.Failing[id]; {
		case o.Status == model.Stable || o.Status == model.Changed:
		case fails:
			next.Failing[id] = since
		case o.Status == model.Failed:
			next.Failing[id] = p.Options.Now
		}
		if since, fails := next.Failing[id]; fails && p.lacksEdit(id, o, since == p.Options.Now && next.Hash != s.Hash) {
			next.Edited[id] = true
		}
	}
	head, _ := json.Marshal(next) // strings and numbers only
	return append(append(head, '\n'), ids...)
}

// lacksEdit returns history.Edited for a failing resource. isNew says that it has first failed in this run, after an edit.
func (p *Records) lacksEdit(id string, o *model.Result, isNew bool) bool {
	return model.WaitsForFailedEdits.In(p.Options.Whole.Edition) && (isNew || p.history.Edited[id] || o.Change.DiffSum != "")
}

func isResultOf(o *model.Result, r *model.Resource) bool {
	ref, _ := model.ParseRef(o.ID)
	return ref == r.Ref
}

func (s *history) chooseMark(r *model.Resource, o *model.Result, redact func(string) string) byte {
	switch {
	case r.Off != "":
		return 0
	case o.Status != model.Stable && o.Status != model.Changed:
		return s.findMark(r, redact)
	case r.Type == CommandType && (len(o.Guards) > 0 || r.Spec.About().Creates) && !r.Spec.About().Check && !r.Keep:
		return markCommand
	}
	return markSucceeded
}

// FailsSince returns since when a resource has failed in every apply, in Unix nanoseconds.
func (p *Records) FailsSince(r *model.Resource) (since int64, fails bool) {
	since, fails = p.history.Failing[p.Options.Redact(r.ID())]
	return since, fails
}

// FailsToApplyEdit reports whether a resource has failed since an edit of the manifest, or with a change of content to make.
// It is false before edition 3.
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
