package model

import (
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// SurveyAsk says what settle capture wants to know of a machine.
type SurveyAsk struct {
	Since    time.Time // what is older came with the image; zero for the first boot
	Manifest *Manifest // nil without a project
	Dir      string    // of the project, if that is on this machine or is about to be
	Memory   Memory    // of the manifest
	Types    []Type
	Secrets  []string // the values of the manifest's secrets
	Ignore   []string // references and paths, in which * stands for any text
	// All and Refs choose what is declared. Without them the survey only lists.
	All  bool
	Refs []Ref
	Own  bool // also find Capture.Ownable
}

// Survey is what an admin has made on a machine, without what the manifest covers.
type Survey struct {
	Since     time.Time `json:"since,omitzero"`
	Findings  []Finding `json:"findings"`
	Data      []Remark  `json:"data"`
	Identity  []Remark  `json:"identity"`
	Gaps      []Remark  `json:"gaps"`      // what could not be judged
	Needed    []Remark  `json:"needed"`    // files that a finding names, and that are not written
	Differing []Remark  `json:"differing"` // declared files that are not as declared
	Unpurged  []Remark  `json:"unpurged"`  // removed packages whose leftovers are set aside
	// SetAside has the ids of what is no finding.
	SetAside map[SurveyRule][]string `json:"set_aside,omitempty"`
}

// Remark says something about a path, a reference or a type.
type Remark struct {
	ID     string `json:"id"`
	Reason string `json:"reason"`
}

// Finding is one thing that the manifest does not cover. It holds no content.
type Finding struct {
	ID     string      `json:"id"`
	Kind   FindingKind `json:"kind"`
	Reason string      `json:"reason"`
	Notes  []string    `json:"notes,omitempty"` // what its declaration lacks
}

// FindingKind says what the admin has done.
type FindingKind string

// The kinds of findings.
const (
	FoundNew     FindingKind = "new"
	FoundChanged FindingKind = "changed"
	FoundRemoved FindingKind = "removed"
	FoundUnsure  FindingKind = "unsure"
)

// SurveyRule is the reason why something is set aside.
type SurveyRule string

// The rules. AsideImage and AsideDpkg go by dates, so they are guesses.
const (
	AsideChecksum SurveyRule = "checksum"
	AsideType     SurveyRule = "type"
	AsideDerived  SurveyRule = "derived"
	AsideCopy     SurveyRule = "copy"
	AsideImage    SurveyRule = "image"
	AsideDpkg     SurveyRule = "dpkg"
	AsidePackage  SurveyRule = "package"
	AsideDeclared SurveyRule = "declared"
	AsideDeparted SurveyRule = "departed"
	AsideIgnored  SurveyRule = "ignored"
	AsideUnpurged SurveyRule = "unpurged"
)

// Capture is a survey with what has to be written. It holds secrets in clear text, so it is never printed or stored.
type Capture struct {
	Survey
	Drafts  []Draft // in the order in which a new machine needs them
	Edits   []HandEdit
	Refused []Remark // what was asked for, and cannot be written
	Admins  []string // the users who can log in and become root
	Sites   []Site   // that answer; only for a new project
	// Ownable has the ids of the declared resources whose objects an admin has made, by the name of their file in captured/.
	Ownable map[string][]string
}

// Site is a URL for which a web server of the machine answers on loopback.
type Site struct {
	URL    string
	Status int    // 0 for any 2xx, after redirects
	Title  string // of its page, with the tags; "" for none
}

// Draft is a resource that a capture writes.
type Draft struct {
	Ref
	For      string // the id of its finding; "" for a service or a command that only follows files
	Subject  string // names its file
	Settings []Setting
	Content  *Content // of source
	Require  []string
	Notify   []string

	IsOwnable bool     // an admin has made its object, and pruning can remove it
	Paragraph string   // the id of the finding with which it is deleted; "" if it stands alone
	NamedBy   []string // of a user: the ids of the findings outside of its paragraph that name it
}

// Setting is a property of a Draft.
type Setting struct {
	Key      string
	Value    json.RawMessage
	IsSecret bool
}

// Content is the content of a captured file.
type Content struct {
	Bytes  []byte
	Secret string // why it counts as secret, or ""
}

// HandEdit is the present content of a file that a resource declares.
type HandEdit struct {
	ID, Path string
	// Source is relative to the manifest. It is "" when the edit cannot go there, and Capture.Refused says why.
	Source      string
	IsEncrypted bool
	MayBeAhead  bool      // the source may have a change that no apply has brought to the machine
	Written     time.Time // of the file on the machine
	Content
}

// FindSource returns the one file that a resource copies or decrypts, or its directory with a slash, or "".
func (r *Resource) FindSource() string {
	if r.Spec == nil {
		return ""
	}
	about := r.Spec.About()
	sources := slices.AppendSeq(slices.Clone(about.Sources), maps.Keys(about.Decrypted))
	if len(sources) != 1 {
		return ""
	}
	return sources[0]
}
