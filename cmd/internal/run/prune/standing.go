package prune

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// standing holds the facts that the applies of a manifest have left for the next pruning. The reports cannot
// tell it, because a converged run has none. Its text is one line of JSON, and then the id of each
// resource that has ever succeeded, after a mark and before a zero byte.
type standing struct {
	Failing map[string]int64 `json:"failing,omitempty"` // by id: since when the resource fails
	Waiting map[string]int64 `json:"waiting,omitempty"` // by id: since when its purge waits
	Emptied map[string]int64 `json:"emptied,omitempty"` // by path: since when a file of Files is empty or missing
	Files   []string         `json:"files,omitempty"`   // the files with values or resources, relative to the manifest

	ids   []byte
	marks func() map[string]byte // by id; a converged run does not need them
}

// The marks of ids.
const (
	markSucceeded = '+'
	markCommand   = 'c' // a command with a guard or creates, which leaves something on the machine
)

// readStanding reads the text of an earlier apply. Without one, the resources that have created
// something, and their subscribers, count as having succeeded.
func readStanding(text []byte, creations []*model.Creation) *standing {
	s := &standing{}
	head, ids, _ := bytes.Cut(text, []byte{'\n'})
	if len(text) > 0 && json.Unmarshal(head, s) != nil {
		s, text = &standing{}, nil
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
func (s *standing) findMark(r *model.Resource, redact func(string) string) byte {
	return max(s.marks()[redact(r.ID())], s.marks()[redact(r.AliasID())])
}

// listCommands returns the ids that have markCommand.
func (s *standing) listCommands() (ids []string) {
	for entry := range bytes.SplitSeq(s.ids, []byte{0}) {
		if len(entry) > 0 && entry[0] == markCommand {
			ids = append(ids, string(entry[1:]))
		}
	}
	return ids
}

// encode returns the text after a run. results are in the order of the manifest, and lack the
// resources that were not selected.
func (s *standing) encode(m *model.Manifest, results []model.Result, now int64, redact func(string) string) []byte {
	next := *s
	next.Failing = map[string]int64{}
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
		switch since, fails := s.Failing[id]; {
		case o.Status == model.Stable || o.Status == model.Changed:
		case fails:
			next.Failing[id] = since
		case o.Status == model.Failed:
			next.Failing[id] = now
		}
	}
	head, _ := json.Marshal(next) // strings and numbers only
	return append(append(head, '\n'), ids...)
}

func isResultOf(o *model.Result, r *model.Resource) bool {
	ref, _ := model.ParseRef(o.ID)
	return ref == r.Ref
}

func (s *standing) chooseMark(r *model.Resource, o *model.Result, redact func(string) string) byte {
	switch {
	case r.Off != "":
		return 0
	case o.Status != model.Stable && o.Status != model.Changed:
		return s.findMark(r, redact)
	case r.Type == commandType && (len(o.Guards) > 0 || r.Spec.About().Creates) && !r.Spec.About().Check && !r.Keep:
		return markCommand
	}
	return markSucceeded
}
