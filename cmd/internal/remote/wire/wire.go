// Package wire holds what the two ends of an ssh connection say to each other. Both are the
// same version of settle, so nothing here is a stored or a public format.
//
// The operator's settle sends orders, each a line of JSON. The settle on the host answers with
// messages, each a line of JSON after Mark. Other lines come from the host's login scripts,
// shell and sudo.
package wire

import (
	"io"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Command is the hidden command of settle that runs on a host.
const Command = "__ssh"

// Mark begins every line that a host addresses to the operator's settle.
const Mark = "@settle "

// Job is the checkout.Job of the operator. The protocol must not import that package.
type Job struct {
	Project string `json:"project"`
	File    string `json:"file"`
	Dir     string `json:"dir"`
}

// Order is one line from the operator. One of its fields is set.
type Order struct {
	Describe bool         `json:"describe,omitempty"` // answered by Message.Machine
	Ansible  []string     `json:"ansible,omitempty"`  // beside Describe: the facts for Jinja to gather too
	State    State        `json:"state,omitzero"`     // beside Describe: the state for Machine.Names
	Request  *Request     `json:"request,omitempty"`
	Clear    *Clear       `json:"clear,omitempty"`   // answers Message.Decrypt
	Answer   *Answer      `json:"answer,omitempty"`  // answers Message.Question
	Confirm  bool         `json:"confirm,omitempty"` // answers Message.Asks; the end of the input is no
	Proceed  bool         `json:"proceed,omitempty"` // answers Message.WillChange; any other order is no
	Release  bool         `json:"release,omitempty"` // after the report: the command after has succeeded
	Signal   int          `json:"signal,omitempty"`
	Beat     bool         `json:"beat,omitempty"`
	Login    *LoginAnswer `json:"verdict,omitempty"` // answers Message.Login
	Rejoin   *Watched     `json:"rejoin,omitempty"`  // in place of a Request: this login takes over from one that is lost

	// SiteSize answers Message.WantsSite. So many bytes of a tar.gz follow the line.
	SiteSize int64 `json:"site_size,omitempty"`
	// Site reads these bytes. The host has to close it, because the next order follows them.
	Site io.ReadCloser `json:"-"`
}

// Request is one command.
type Request struct {
	Args      []string              `json:"args"`    // a command line that never becomes that of a process
	Environ   []string              `json:"environ"` // SETTLE_VAR_NAME=VALUE
	VarFiles  []manifests.ValueFile `json:"var_files"`
	FactFiles []manifests.ValueFile `json:"fact_files"`
	Site      Site                  `json:"site"` // without a name for a command that takes no manifest
	Inventory Inventory             `json:"inventory"`
	Host      string                `json:"host"` // by which the operator has reached this machine
	Project   Project               `json:"project"`
	Words     []string              `json:"words"`             // the arguments before the manifest
	Gathers   []string              `json:"gathers,omitempty"` // the facts that settle gather asks for

	RebootTimeout time.Duration    `json:"reboot_timeout"`
	Earlier       *runinfo.Earlier `json:"earlier"` // nil before a reboot

	JobLog runinfo.LogOptions `json:"job_log"` // the operator's environment decides, and not that of the host

	Beat     Beat           `json:"beat"`
	Checkout model.Checkout `json:"checkout"`
	Job      Job            `json:"job,omitzero"`
	Rollout  time.Time      `json:"rollout"` // see run.Request

	AllowRelative bool `json:"allow_relative"`
	HasHooks      bool `json:"has_hooks"` // the host announces its first change
	HasNextLogin  bool `json:"has_next_login"`

	Saved *Saved `json:"saved,omitempty"` // with --out and --plan
}

// Project is what the manifest says of itself, also in a request without the manifest. A name with an expression is "".
type Project struct {
	Name       string `json:"name"`
	FormerName string `json:"former_name"`
	Edition    int    `json:"edition"`
}

// State names the state of a manifest on any host.
type State struct {
	Dir        string `json:"dir"` // of --state-dir, or ""
	Name       string `json:"name"`
	FormerName string `json:"former_name"`
}

// Saved is the part of a saved plan that belongs to one host.
type Saved struct {
	File  string            `json:"file"`
	Terms map[string]string `json:"terms"` // see run.Request
	Plan  *Plan             `json:"plan"`  // nil asks for Message.Plan
}

// Plan is the saved plan of a host, with the keyed sums of its terms.
type Plan struct {
	Saved *model.SavedPlan  `json:"saved"`
	Terms map[string]string `json:"terms"`
}

// Site describes the directory of a manifest.
type Site struct {
	Name     string         `json:"name"`     // of the directory on the host
	Manifest string         `json:"manifest"` // its name in the directory
	Digest   string         `json:"digest"`   // the SHA-256 of what bundle.WriteTar writes for Entries
	Origin   string         `json:"origin"`   // the site.Digest of the operator's path of the directory
	Entries  []bundle.Entry `json:"entries"`

	Held map[string]string `json:"held"` // why the host does not get an entry, by name
}

// Clear is the text of an encrypted file, or why the host does not get it.
type Clear struct {
	Text  []byte `json:"text"`
	Error string `json:"error"`

	Others map[string]Clear `json:"others,omitempty"` // that the host is going to ask for, by site.Digest
}

// Message is one line from a host. One of its fields is set, and Asks beside Report.
type Message struct {
	Machine   *Machine       `json:"machine,omitempty"`
	WantsSite bool           `json:"wants_site,omitempty"`
	Decrypt   string         `json:"decrypt,omitempty"` // the site.Digest of an encrypted file
	Question  *Question      `json:"question,omitempty"`
	Reboot    *Reboot        `json:"reboot,omitempty"`
	Login     *LoginQuestion `json:"login,omitempty"`
	Plan      *Plan          `json:"plan,omitempty"`
	Beat      bool           `json:"beat,omitempty"`
	Output    *Output        `json:"output,omitempty"`
	Event     *runinfo.Event `json:"event,omitempty"`
	Log       string         `json:"log,omitempty"`
	Resource  *Resource      `json:"resource,omitempty"` // the next of the report that follows
	Report    *model.Report  `json:"report,omitempty"`   // without its resources
	Asks      bool           `json:"asks,omitempty"`     // the report is the plan of --confirm

	JobLog  *runinfo.LogEntry `json:"job_log,omitempty"`
	Secrets *Secrets          `json:"secrets,omitempty"`

	EarlyChecks []string `json:"early_checks,omitempty"` // beside Report: the ids of its checks with IsEarly

	WillChange bool     `json:"will_change,omitempty"` // the run waits before its first change
	Drained    *Drained `json:"drained,omitempty"`
}

// QuotesHost reports whether a message may have output of a command, or former lines of a file.
func (m *Message) QuotesHost() bool {
	quotes := func(r *model.ResourceReport) bool {
		return r != nil && (r.Output != "" || r.Status == model.Failed || r.Diff != "" && r.Action != model.ActionCreate)
	}
	switch {
	case m.JobLog != nil:
		return m.JobLog.Lines != ""
	case m.Resource != nil:
		return quotes(&m.Resource.Report)
	case m.Event != nil:
		return m.Event.Line != nil || quotes(m.Event.Resource)
	case m.Report != nil:
		return slices.ContainsFunc(m.Report.Checks, func(c model.CheckReport) bool { return c.Reason != "" })
	}
	return m.Log != ""
}

// Redact hides secrets in the progress and in the report.
func (m *Message) Redact(redact func(string) string) {
	switch {
	case m.Log != "":
		m.Log = redact(m.Log)
	case m.JobLog != nil:
		m.JobLog.Lines = redact(m.JobLog.Lines)
	case m.Resource != nil:
		m.Resource.Report.Redact(redact)
	case m.Report != nil:
		m.Report.Redact(redact)
	case m.Event == nil:
	case m.Event.Line != nil:
		*m.Event.Line = redact(*m.Event.Line)
	case m.Event.Resource != nil:
		m.Event.Resource.Redact(redact)
	case m.Event.Report != nil:
		m.Event.Report.Redact(redact)
	}
}

// IsProgress reports whether a message only shows how the run is going, and is no part of its report.
func (m *Message) IsProgress() bool {
	return m.Event != nil || m.Log != "" || m.JobLog != nil || m.Beat
}

// Secrets are values that the host has found, and that the operator has to hide too. See package redact.
type Secrets struct {
	Masks   []string `json:"masks,omitempty"`
	Environ []string `json:"environ,omitempty"`
}

// Drained says that an earlier run has not got as far as the operator's command after.
type Drained struct {
	IsWhole bool `json:"whole"` // this run checks all resources, so its end tells whether the host is sound
}

// Reboot announces the reboot of a host. The zero value takes that back.
type Reboot struct {
	ID     string `json:"id"`   // of the resource
	Boot   string `json:"boot"` // the id of the boot that is going to end
	IsHeld bool   `json:"held"` // the run waits for it
}

// Output is a part of the output of a command other than plan and apply.
type Output struct {
	Out string `json:"out"`
	Err string `json:"err"`
}

// Resource is a resource of a report, with the parts that its JSON object lacks.
type Resource struct {
	Report       model.ResourceReport `json:"report"`
	Presentation model.Presentation   `json:"presentation"`
	Brief        model.Brief          `json:"brief,omitzero"`
	Times        model.Times          `json:"times"`
	IsUndo       bool                 `json:"undo,omitempty"` // it is a step of the report's Undo
}

// Identity returns what two programs have in common that can talk to each other.
func Identity(version string) string { return version + "/1" }
