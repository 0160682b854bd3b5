// Package wire defines the protocol between the controller (the machine where the user starts settle) and settle on a host,
// over ssh. Packages client and server implement the two ends. Both run the same version of settle, so nothing here is a
// stored or public format. Start at Order and Message.
//
// The controller sends orders, each a line of JSON. The host sends messages, each a line of JSON after Mark. Other lines
// come from the host's login scripts, shell and sudo.
package wire

import (
	"io"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Command is the hidden settle subcommand that runs on a host.
const Command = "__ssh"

// Mark begins every protocol line that a host sends.
const Mark = "@settle "

// Job identifies the controller's CI job. It duplicates checkout.Job, which this package must not import.
type Job struct {
	Project string `json:"project"`
	File    string `json:"file"`
	Dir     string `json:"dir"`
}

// Order is one line from the controller to a host. Only one field is set, except where noted.
type Order struct {
	Describe bool         `json:"describe,omitempty"` // answered by Message.Machine
	Ansible  []string     `json:"ansible,omitempty"`  // with Describe: Ansible facts to gather too
	State    State        `json:"state,omitzero"`     // with Describe: the state to read Machine.Names from
	Request  *Request     `json:"request,omitempty"`
	Clear    *Clear       `json:"clear,omitempty"`    // answers Message.Decrypt
	Answer   *Answer      `json:"answer,omitempty"`   // answers Message.Question
	Response *Response    `json:"response,omitempty"` // answers Message.Call
	Confirm  bool         `json:"confirm,omitempty"`  // answers Message.Asks; EOF means no
	Proceed  bool         `json:"proceed,omitempty"`  // answers Message.WillChange; any other order means no
	Release  bool         `json:"release,omitempty"`  // sent after the report: the `after` hook succeeded
	Signal   int          `json:"signal,omitempty"`
	Beat     bool         `json:"beat,omitempty"`
	Login    *LoginAnswer `json:"verdict,omitempty"` // answers Message.Login
	Rejoin   *Watched     `json:"rejoin,omitempty"`  // instead of Request: reattach to a run that lost its connection

	// SiteSize answers Message.WantsSite. It is the size of the tar.gz that follows the line.
	SiteSize int64 `json:"site_size,omitempty"`
	// Site reads the tar.gz. The host must close it before the next order can be read.
	Site io.ReadCloser `json:"-"`
}

// Request is a settle command for a host to run.
type Request struct {
	Args      []string              `json:"args"`    // command line; parsed in-process, never passed to exec
	Environ   []string              `json:"environ"` // SETTLE_VAR_NAME=VALUE
	VarFiles  []manifests.ValueFile `json:"var_files"`
	FactFiles []manifests.ValueFile `json:"fact_files"`
	Site      Site                  `json:"site"` // Site.Name is "" if the command takes no manifest
	Inventory Inventory             `json:"inventory"`
	Host      string                `json:"host"` // inventory id under which the controller reached this host
	Project   Project               `json:"project"`
	Words     []string              `json:"words"`             // positional arguments before the manifest
	Gathers   []string              `json:"gathers,omitempty"` // facts that `settle gather` requests

	WithheldEntries []string `json:"withheld_entries,omitempty"` // see manifests.Inputs

	RebootTimeout time.Duration    `json:"reboot_timeout"`
	Earlier       *runinfo.Earlier `json:"earlier"` // nil unless the apply resumes after a reboot

	JobLog runinfo.LogOptions `json:"job_log"` // from the controller's environment, not the host's
	// EnvironSecrets are the values of the controller's variables such as NPM_TOKEN that this request contains anyway.
	EnvironSecrets []string `json:"environ_secrets,omitempty"`
	// SiteTexts are the files of Site that a load on the controller has read. They are searched for EnvironSecrets.
	SiteTexts [][]byte `json:"-"`

	Beat     Beat           `json:"beat"`
	Checkout model.Checkout `json:"checkout"`
	Job      Job            `json:"job,omitzero"`
	Rollout  time.Time      `json:"rollout"` // when the controller started the run

	AllowRelative bool `json:"allow_relative"`
	HasHooks      bool `json:"has_hooks"` // the host must send Message.WillChange before its first change
	HasNextLogin  bool `json:"has_next_login"`

	HostFlags []string `json:"host_flags,omitempty"` // select this host on the controller's command line, for advice

	OnceNotes model.Problems `json:"once_notes,omitempty"` // for the report; --quiet prints each once

	Saved *Saved `json:"saved,omitempty"` // set for --out and --plan
}

// Project contains the manifest's names. It is sent even if the manifest is not. A name that contains an
// expression is "".
type Project struct {
	Name       string `json:"name"`
	FormerName string `json:"former_name"`
}

// State identifies a manifest's state directory on any host.
type State struct {
	Dir        string `json:"dir"` // value of --state-dir, or ""
	Name       string `json:"name"`
	FormerName string `json:"former_name"`
}

// Saved is the part of a saved plan that belongs to one host.
type Saved struct {
	File  string            `json:"file"`
	Terms map[string]string `json:"terms"` // controller settings that must match between plan and apply
	Plan  *Plan             `json:"plan"`  // if nil, the host makes a plan and sends Message.Plan
}

// Plan is a host's saved plan, with the HMACs of Saved.Terms.
type Plan struct {
	Saved *model.SavedPlan  `json:"saved"`
	Terms map[string]string `json:"terms"`
}

// Site describes the project directory that is sent to a host.
type Site struct {
	Name     string         `json:"name"`     // directory name on the host
	Manifest string         `json:"manifest"` // file name of the manifest
	Digest   string         `json:"digest"`   // the SHA-256 of what bundle.WriteTar writes for Entries
	Origin   string         `json:"origin"`   // digest of the directory's path on the controller
	Entries  []bundle.Entry `json:"entries"`

	Held map[string]string `json:"held"` // why each withheld path is not sent
}

// Clear is the plaintext of an encrypted file, or the reason why the host does not get it.
type Clear struct {
	Text  []byte `json:"text"`
	Error string `json:"error"`

	Others map[string]Clear `json:"others,omitempty"` // other secrets that the host will need, by site.Digest
}

// Message is one line from a host to the controller. Only one field is set, except that Asks and EarlyChecks accompany
// Report.
type Message struct {
	Machine   *Machine       `json:"machine,omitempty"`
	WantsSite bool           `json:"wants_site,omitempty"`
	Decrypt   string         `json:"decrypt,omitempty"` // requests decryption of the file with this site.Digest
	Question  *Question      `json:"question,omitempty"`
	Call      *Call          `json:"call,omitempty"`
	Reboot    *Reboot        `json:"reboot,omitempty"`
	Login     *LoginQuestion `json:"login,omitempty"`
	Plan      *Plan          `json:"plan,omitempty"`
	Beat      bool           `json:"beat,omitempty"`
	Output    *Output        `json:"output,omitempty"`
	Event     *runinfo.Event `json:"event,omitempty"`
	Log       string         `json:"log,omitempty"`
	Resource  *Resource      `json:"resource,omitempty"` // one resource of the upcoming Report
	Report    *model.Report  `json:"report,omitempty"`   // its resources were sent separately
	Asks      bool           `json:"asks,omitempty"`     // Report is a plan, and the host waits for Order.Confirm

	JobLog  *runinfo.LogEntry `json:"job_log,omitempty"`
	Secrets *Secrets          `json:"secrets,omitempty"`

	Helpers []runinfo.HelperCounts `json:"helpers,omitempty"` // sent before Report

	EarlyChecks []string `json:"early_checks,omitempty"` // with Report: ids of the health checks with IsEarly set

	WillChange bool     `json:"will_change,omitempty"` // the host waits for Order.Proceed before its first change
	Drained    *Drained `json:"drained,omitempty"`
}

// QuotesHost reports whether m may contain command output, or a file's previous content.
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

// Redact hides secrets in progress messages and reports.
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

// IsProgress reports whether m only shows progress, and is not part of the report.
func (m *Message) IsProgress() bool {
	return m.Event != nil || m.Log != "" || m.JobLog != nil || m.Beat
}

// Secrets are values found on the host that the controller must redact too. See package redact.
type Secrets struct {
	Masks   []string `json:"masks,omitempty"`
	Environ []string `json:"environ,omitempty"`
}

// Call requests the controller's part of a resource; see model.Delegation. After the first Call, both ends send heartbeats.
type Call struct {
	ID      string `json:"id"`
	Request []byte `json:"request"`
}

// Response is the result of a Call, or the reason why the controller does not serve it.
type Response struct {
	Data  []byte `json:"data"`
	Error string `json:"error"`
}

// Drained reports that an earlier run left the controller's `after` hook pending for this host.
type Drained struct {
	IsWhole bool `json:"whole"` // this run checks all resources, so success means that the host is healthy
}

// Reboot announces that the host is about to reboot. The zero value cancels the announcement.
type Reboot struct {
	ID   string `json:"id"`   // the resource that reboots the host
	Boot string `json:"boot"` // boot id before the reboot
}

// Output is a part of the output of a command other than plan and apply.
type Output struct {
	Out string `json:"out"`
	Err string `json:"err"`
}

// Resource is one resource of a report, plus the fields that the report's JSON omits.
type Resource struct {
	Report       model.ResourceReport `json:"report"`
	Presentation model.Presentation   `json:"presentation"`
	Brief        model.Brief          `json:"brief,omitzero"`
	Times        model.Times          `json:"times"`
	IsUndo       bool                 `json:"undo,omitempty"` // belongs to Report.Undo
}

// Identity returns the protocol version string. Two settle binaries are compatible if their strings are equal.
func Identity(version string) string { return version + "/1" }
