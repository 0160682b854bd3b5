package identity

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// Visit is what a host remembers since its first apply over ssh, with --as or in a CI job. Only new keys may be added.
type Visit struct {
	Names  []string `json:"names"`            // in the inventory; the first is its own
	File   string   `json:"file,omitempty"`   // the manifest in the repository
	Path   string   `json:"path,omitempty"`   // the manifest on this host, at the last apply with a commit
	Values []string `json:"values,omitempty"` // the names of the variables that the inventory has for the host

	Applied            // the commit of the host
	Former   *Applied  `json:"former,omitempty"`   // what Applied has replaced; nil once that is back
	Undone   string    `json:"undone,omitempty"`   // the commit that TakeBack has dropped, until another one is applied
	PulledOn time.Time `json:"pulled_on,omitzero"` // the day of the last run with --follow

	HasGroups  bool `json:"groups,omitempty"` // as in manifests.Inventory
	ReadsPeers bool `json:"peers,omitempty"`  // the manifest has read facts of other hosts
	WasTold    bool `json:"told,omitempty"`   // a run without the groups has named --as
	// Differing are the facts of this host that had another value at the last apply than other hosts read.
	Differing []string `json:"differing,omitempty"`
	// Twin is another manifest of the machine that may be the former name of this one, and TwinSince when that was noticed.
	Twin      string    `json:"twin,omitempty"`
	TwinSince time.Time `json:"twin_since,omitzero"`
	// IsRenamed says that the apply which has taken this state over from a former name has not ended.
	IsRenamed bool `json:"renamed,omitempty"`
	// Pipeline is the CI project whose job has applied the manifest last, or nil.
	Pipeline *Pipeline `json:"pipeline,omitempty"`
}

// Applied is a commit that a host has got.
type Applied struct {
	Commit     string           `json:"commit,omitempty"`
	Run        string           `json:"run,omitempty"` // that has applied the commit first
	By         string           `json:"by,omitempty"`  // who has started that run, and when
	At         time.Time        `json:"at,omitzero"`
	Edition    int              `json:"edition,omitempty"` // of the manifest at that commit
	Authorship model.Authorship `json:"authorship,omitzero"`
	IsPulled   bool             `json:"pulled,omitempty"` // a run with --follow has had the commit
}

// DecodeVisit returns the visit of Encode. Without one, the next apply is the first.
func DecodeVisit(text []byte) (v Visit) {
	_ = json.Unmarshal(text, &v) // a damaged file counts as none
	return v
}

// Encode returns nil while there is nothing to remember.
func (v *Visit) Encode() []byte {
	text, _ := json.Marshal(v) // it has only texts, numbers and a time
	if blank, _ := json.Marshal(Visit{}); slices.Equal(text, blank) {
		return nil
	}
	return text
}

// OwnName returns the name of the host in the inventory, or "".
func (v *Visit) OwnName() string {
	if len(v.Names) == 0 {
		return ""
	}
	return v.Names[0]
}

// MachineFinder reports whether a host of the inventory is known to be another machine, and returns the names that it remembers.
type MachineFinder = func(host string) (isElsewhere bool, names []string)

// IsMistaken reports whether a host is known under another name than the one by which the operator has reached it,
// and that other name now leads to a different machine. If that machine knows itself by this name alone, the host is its clone.
func (v *Visit) IsMistaken(reachedAs string, find MachineFinder) bool {
	own := v.OwnName()
	if own == "" || own == reachedAs {
		return false
	}
	isElsewhere, names := find(own)
	return isElsewhere && !slices.Equal(names, []string{own})
}

// TakeBack returns to the former commit, if one of some undone runs has brought the present one.
func (v *Visit) TakeBack(runs []string) {
	if v.Former == nil || !slices.Contains(runs, v.Run) {
		return
	}
	former := *v.Former
	former.IsPulled = former.IsPulled || v.IsPulled // no pull waits for a commit that it has gone past
	v.Undone = v.Commit
	v.Applied = former
	v.Former = nil
}

// NoteHeld takes a run that a hold has kept from changing anything. Such a run does not bring the undone commit back.
func (v *Visit) NoteHeld(run string) {
	if v.Commit == v.Undone {
		v.TakeBack([]string{run})
	}
}

// AddName remembers a further name under which a run has changed the host. The objects of that name are there now.
func (v *Visit) AddName(name string) {
	if !slices.Contains(v.Names, name) {
		v.Names = append(v.Names, name)
	}
}

// IsOfFile reports whether the last apply with a commit was of the same file of the repository, and no apply of another
// file has followed. lastPath is the manifest from which the state was last applied.
func (v *Visit) IsOfFile(file, lastPath string) bool { return v.File == file && v.Path == lastPath }
