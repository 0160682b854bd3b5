package model

import (
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// SurveyAsk is the input for the machine scan of `settle capture`.
type SurveyAsk struct {
	Since    time.Time // older objects came with the OS image; zero means the first boot
	Manifest *Manifest // nil without a project
	Dir      string    // the project's directory, if it is or will be on this machine
	Memory   Memory    // the manifest's state
	Types    []Type
	Secrets  []string // the values of the manifest's secrets
	Ignore   []string // references and paths to ignore, with * as a wildcard
	// All and Refs select the findings to generate resources for. Without them, the findings are only listed.
	All  bool
	Refs []Ref
	Own  bool // also compute Capture.Ownable
}

// Survey lists the manual changes on a machine that the manifest does not cover.
type Survey struct {
	Since     time.Time `json:"since,omitzero"`
	Findings  []Finding `json:"findings"`
	Data      []Remark  `json:"data"`
	Identity  []Remark  `json:"identity"`
	Gaps      []Remark  `json:"gaps"`      // what could not be examined
	Needed    []Remark  `json:"needed"`    // files that a finding refers to, but that are not captured
	Differing []Remark  `json:"differing"` // declared files that have drifted
	Unpurged  []Remark  `json:"unpurged"`  // removed packages whose leftover files are excluded
	// SetAside lists the ids that were excluded from Findings, by the rule that excluded them.
	SetAside map[SurveyRule][]string `json:"set_aside,omitempty"`
}

// Remark is a survey's note about a path, a resource or a type.
type Remark struct {
	ID     string `json:"id"`
	Reason string `json:"reason"`
}

// Finding is one manual change that the manifest does not cover. It contains no file content.
type Finding struct {
	ID     string      `json:"id"`
	Kind   FindingKind `json:"kind"`
	Reason string      `json:"reason"`
	Notes  []string    `json:"notes,omitempty"` // what the generated declaration lacks
}

// FindingKind is the kind of manual change.
type FindingKind string

// The kinds of findings.
const (
	FoundNew     FindingKind = "new"
	FoundChanged FindingKind = "changed"
	FoundRemoved FindingKind = "removed"
	FoundUnsure  FindingKind = "unsure"
)

// SurveyRule is the reason why an object is excluded from a survey's findings.
type SurveyRule string

// The reasons for exclusion. AsideImage and AsideDpkg rely on timestamps, so they are heuristics.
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

// Capture is a Survey plus the resources and files that `settle capture` will write. It contains plaintext secrets, so it
// is never printed or stored.
type Capture struct {
	Survey
	Drafts  []Draft // in the order in which a new machine needs them
	Edits   []HandEdit
	Refused []Remark // requested, but cannot be captured
	Admins  []string // the users who can log in and become root
	Sites   []Site   // responding web sites; set only for a new project
	// Ownable lists the declared resources whose objects were created by hand, keyed by their file name in captured/.
	Ownable map[string][]string
}

// Site is a URL that a web server on the machine serves on loopback.
type Site struct {
	URL    string
	Status int    // 0 for any 2xx, after redirects
	Title  string // the page's title, including the HTML tags, or ""
}

// Draft is a resource declaration that `settle capture` generates.
type Draft struct {
	Ref
	For      string // the finding's id; "" for a service or command that only reacts to files
	Subject  string // determines the name of the manifest file that it is written to
	Settings []Setting
	Content  *Content // the file for its `source` property
	Require  []string
	Notify   []string

	IsOwnable bool     // the object was created by hand, and its type supports pruning
	Paragraph string   // id of the finding whose group of resources it belongs to, or ""
	NamedBy   []string // for a user: ids of the findings outside its group that refer to the user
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
	Secret string // why the content is treated as secret, or ""
}

// HandEdit is the current content of a managed file that was edited on the machine.
type HandEdit struct {
	ID, Path string
	// Source is the source file to update, relative to the manifest. If the edit cannot be written there, Source is "", and
	// Capture.Refused gives the reason.
	Source      string
	IsEncrypted bool
	MayBeAhead  bool      // the source file may have changes that were never applied
	Written     time.Time // modification time of the file on the machine
	Content
}

// FindSource returns the file that a resource copies or decrypts. A directory ends with a slash. It returns "" unless there
// is exactly one source.
func (r *Resource) FindSource() string {
	if r.Spec == nil {
		return ""
	}
	about := r.Spec.About()
	sources := slices.AppendSeq(slices.Clone(about.Files.Sources), maps.Keys(about.Files.Decrypted))
	if len(sources) != 1 {
		return ""
	}
	return sources[0]
}
