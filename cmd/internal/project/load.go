package project

import (
	"context"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/cmd/internal/project/watchdog"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/secret"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources"
	"github.com/settle-cm/settle/resources/exec"
)

// Loaded is one manifest with everything that a command knows about it.
type Loaded struct {
	Report         model.Report
	Manifest       *model.Manifest // the selected resources; nil when the manifest was refused
	Whole          *model.Manifest
	Source         manifests.Source
	Types          []model.Type    // that have decoded it
	Files          *argfiles.Files // reads the manifest and its includes
	Refused        *exit.Refusal
	ToleratedError *exit.Refusal      // what NeedsResourcesOrName has passed over; then only the name is loaded
	Secrets        []string           // the values of the manifest's secrets
	Redactor       *secret.Redactor   // of the secrets; nil without secrets
	InputFiles     *inputfiles.Memory // the input files of its commands

	IsIncomplete bool // it lacks the resources that depend on an encrypted file or on a fact

	Places []entry.Place // where the resources of the first load act; only for a Guest

	Facts  declaredfacts.Facts
	Guards *declaredfacts.Guards // their answers outlast a further load
	Peers  manifests.Peers
	Shared map[string]manifests.SharedFact
	Guest  Guest         // as in LoadOptions
	Store  journal.Store // set when the state is opened

	TestsAccess func() bool                              // as in resources.World; nil until a run has opened the state
	HandOver    func(context.Context, bool) (bool, bool) // the same

	options    LoadOptions
	checkout   *checkout.Dir // see ReadCheckout
	formerName string        // set by FromName

	assumed map[string]string // manifests.Source.AssumedFacts of the latest load
}

// LoadOptions say how to load a manifest.
type LoadOptions struct {
	Version  string // of settle
	Mode     mode.Mode
	Strict   bool
	Refresh  []string // the resources of --refresh
	World    resources.World
	Needs    Need
	IsLocal  bool                     // with NeedsPlainName: the key hosts does not count
	Readings map[string]model.Reading // of declared facts, from an earlier load
	Values                            // for its expressions

	AssumesFacts bool // the first load may use usual values of facts; the caller must call ConfirmFacts or DropAssumedFacts

	Gathers []string // the facts that settle gather asks for

	Stdin io.Reader
	Guest Guest // nil unless the command runs here for an operator on another machine
	// SupplyHosts is called before a manifest is decoded, and may add the values of a host.
	SupplyHosts func(manifests.Source, *manifests.Inputs) *exit.Refusal
}

// Guest holds the files that an operator has sent over ssh.
type Guest interface {
	exec.Site
	ReadManifest(ctx context.Context, path string) (manifests.Source, *argfiles.Files, error)
	// ListControllerNotes returns the notes that the controller has for the report. --quiet prints each once.
	ListControllerNotes() model.Problems
	// AskController is as in resources.World.
	AskController(ctx context.Context, id string, request []byte) ([]byte, error)
	// Origin is a digest of the operator's directory.
	Origin() string
	// Visitor returns the name by which the operator knows this host, and the operator's checkout.
	Visitor() (name string, checkout model.Checkout)
	// OperatorJob returns the CI job in which the operator runs, or the zero Job.
	OperatorJob() checkout.Job
	// HasCommit asks the operator whether that checkout has a commit, or the same changes.
	HasCommit(commit string) model.Certainty
	// FindEdit asks the operator for a file of that checkout that differs from its commit. It returns "" if there is none.
	FindEdit() string
	// SumInputs returns the result of checkout.SumInputs on the controller.
	SumInputs() map[string]checkout.InputSums
	// NewMachineFinder returns an identity.MachineFinder that asks the operator. stateDir is the flag.
	NewMachineFinder(stateDir, manifest string) func(host string) (isElsewhere bool, names []string)
}

// Load reads and decodes one manifest. The result holds its problems.
func Load(ctx context.Context, path string, o LoadOptions) *Loaded {
	l := load(ctx, path, o)
	if l.Refused != nil {
		l.fallBackToName(&o)
	}
	return l
}

func load(ctx context.Context, path string, o LoadOptions) *Loaded {
	if path == "" {
		path = argfiles.DefaultManifest
	}
	if o.Refused != nil {
		return o.Refuse(path, o.Refused)
	}
	src, files, err := o.readManifest(ctx, path)
	if err != nil {
		return o.RefuseUnreadable(path, err)
	}
	if refused := o.SupplyHosts(src, &o.Inputs); refused != nil {
		l := o.Refuse(path, refused)
		l.Source = src // in a directory, it may be the file of hosts of another manifest
		return l
	}
	o.Include, o.Follow, o.List, o.Peek = src.Include, src.Follow, src.List, src.Peek
	if o.Needs.IsName() || slices.Contains([]mode.Mode{mode.Validate, mode.List, mode.Graph, mode.Owed, mode.Forget}, o.Mode) {
		o.AllowMissingKey()
	}
	src.Inputs, src.RefusesDecisions = o.Inputs, o.Mode == mode.Validate
	src.ListsPlaces = o.Guest != nil
	if o.AssumesFacts {
		src.AssumedFacts = map[string]string{}
	}
	l := &Loaded{Report: NewReport(o.Version, o.Mode, path), Source: src, Files: files, InputFiles: &inputfiles.Memory{}, Guest: o.Guest, Guards: &declaredfacts.Guards{}}
	o.World.Run, o.World.Inputs = l.Report.Run, l.InputFiles
	o.World.Redact = func() func([]byte, bool) []byte { return l.Redactor.Stream() } // the secrets are known once the manifest is
	o.World.TestsAccess = func() bool { return l.TestsAccess != nil && l.TestsAccess() }
	o.World.HandOver = func(ctx context.Context, isPreview bool) (isMeant, hasWorked bool) {
		if l.HandOver == nil {
			return false, false
		}
		return l.HandOver(ctx, isPreview)
	}
	o.World.HasAccess = func() bool { return l.Whole != nil && l.Whole.Access != nil }
	l.options, l.Facts.Readings = o, o.Readings
	l.selectSharedFacts()
	l.decodeWithHostname(ctx)
	return l
}

// Decode decodes a manifest that was read, with the facts that are known by now.
func (l *Loaded) Decode(ctx context.Context) {
	l.Manifest, l.Whole, l.Source.Readings = nil, nil, l.Facts.Readings
	o, src, files, path := l.options, l.Source, l.Files, l.Report.Manifest
	read, err := l.read(ctx)
	if err != nil {
		*l = *o.newAbandoned(ctx, path, err)
		return
	}
	l.Types = read.Types
	l.IsIncomplete = read.Incomplete
	l.assumed = l.Source.AssumedFacts
	l.Source.AssumedFacts = nil
	if l.Source.ListsPlaces {
		l.Places = read.Places
		l.Source.ListsPlaces = false
	}
	m, problems, warnings := read.Manifest, l.checkPeers(&read), read.Warnings
	if m != nil {
		warnings = dropRefreshed(warnings, m, o.Refresh)
		warnings = append(warnings, l.makeRedactor(m, src.Environ)...)
		for _, err := range l.Facts.SetUnread(m, read.Facts) {
			warnings = append(warnings, l.newWarning(l.Redactor.Redact(err.Error()), ""))
		}
	}
	if os.Geteuid() == 0 && (o.Mode == mode.Plan || o.Mode == mode.Apply) {
		warnings = append(warnings, warnOfExposed(m, slices.Concat(files.Paths, o.Files), l.Redactor.RedactPaths)...)
	}
	if o.Mode == mode.Validate || o.Mode == mode.Plan || o.Mode == mode.Apply {
		warnings = append(warnings, encrypted.NoteStale(slices.Concat(files.Paths, o.Files))...)
		warnings = append(warnings, l.noteSubmodules(ctx)...)
	}
	if o.Strict {
		problems, warnings = RefuseWarnings(problems, warnings)
	}
	l.Report.Problems, l.Report.Warnings = problems, warnings
	if m != nil {
		l.Report.Name = m.Name
	}
	switch {
	case ctx.Err() != nil:
		l.Refuse(exit.Refuse(exit.Unreadable, "%s: %w", path, context.Cause(ctx)))
	case len(problems) > 0:
		l.Report.Name = read.Name
		l.Refuse(exit.Refuse(exit.Invalid, "%s: %s", path, model.CountNoun(len(problems), "problem")))
	default:
		l.Manifest, l.Whole = m, m
	}
}

// read loads the manifest, or only its name.
func (l *Loaded) read(ctx context.Context) (manifests.Result, error) {
	src, need, guards := l.Source, l.options.Needs, l.Guards // an abandoned load goes on, and must not touch l
	if need.IsName() {
		return watchdog.Run(ctx, findLimits(), func() manifests.Result { return need.readName(src) })
	}
	defer tuneCollector(len(src.Bytes))()
	usual := debug.SetMemoryLimit(-1) // only reads it
	if os.Getenv("GOMEMLIMIT") == "" && os.Getenv(budget.LargeVariable) == "" {
		debug.SetMemoryLimit(loadMemory)
	}
	var folders manifests.Folders
	read, err := Read(ctx, src, ReadOptions{World: l.options.World, Adjust: func(src *manifests.Source, _ []model.Type) {
		src.Folders.Guards = guards.CachePerInstance(src.Folders.Guards)
		folders = src.Folders
	}})
	if err == nil { // an abandoned load still needs its limit
		debug.SetMemoryLimit(usual)
		l.Source.Folders = folders
	}
	return read, err
}

// readManifest reads a manifest of this machine, or the one that an operator has sent.
func (o *LoadOptions) readManifest(ctx context.Context, path string) (manifests.Source, *argfiles.Files, error) {
	if o.Guest == nil {
		return argfiles.ReadManifest(ctx, path, o.Stdin)
	}
	o.World.Site = o.Guest
	o.World.AskController = o.Guest.AskController
	return o.Guest.ReadManifest(ctx, path)
}

// RefuseWarnings makes problems of all warnings but the notes, for --strict.
func RefuseWarnings(problems, warnings model.Problems) (all, notes model.Problems) {
	for _, w := range warnings {
		if w.Note {
			notes = append(notes, w)
		} else {
			problems = append(problems, w)
		}
	}
	return problems.Sort(), notes
}

// largeManifest is a size in bytes above which loading needs hundreds of MB.
const largeManifest = 4 << 20

// loadMemory is how many bytes the collector tries to stay below while a manifest loads. Only
// manifests near the limits reach it.
const loadMemory = 560 << 20

// newAbandoned returns a manifest that is refused because its loading was interrupted, or
// exceeded a limit.
func (o *LoadOptions) newAbandoned(ctx context.Context, path string, err error) *Loaded {
	l := o.RefuseUnreadable(path, err)
	if ctx.Err() == nil {
		l.Report.Problems = model.Problems{l.newWarning("the manifest is too large to load: "+err.Error(), "split it into several manifests; or set "+budget.LargeVariable+"=1")}
		l.Refuse(exit.Refuse(exit.Invalid, "%s: 1 problem", path))
	}
	return l
}

// Refuse returns a manifest that is refused before it is decoded.
func (o *LoadOptions) Refuse(path string, r *exit.Refusal) *Loaded {
	return &Loaded{Report: NewReport(o.Version, o.Mode, path), Refused: r}
}

// RefuseUnreadable returns a manifest that is refused because it cannot be read.
func (o *LoadOptions) RefuseUnreadable(path string, err error) *Loaded {
	return o.Refuse(path, exit.Refuse(exit.Unreadable, "%s: %w", path, err))
}

// makeRedactor builds the redactor for a manifest's secrets: the values that settle's
// own environment and the manifest give to their names. It returns warnings for
// values that cannot be redacted.
func (l *Loaded) makeRedactor(m *model.Manifest, environ []string) []model.Problem {
	values := m.SecretValues
	for _, name := range m.Secrets {
		for _, pair := range environ {
			if value, ok := strings.CutPrefix(pair, name+"="); ok && value != "" {
				values = append(values, value)
			}
		}
	}
	redactor, short := secret.New(values)
	l.Secrets, l.Redactor = values, redactor
	warnings := l.warnNamedSecrets(m)
	if redactor.Redact(m.Name) != m.Name {
		warnings = append(warnings, l.newWarning("a secret is in the name of this manifest, which is shown as it stands", "give it a name without the secret"))
	}
	if len(short) > 0 {
		warnings = append(warnings, l.newWarning(model.CountNoun(len(short), "value")+" of secrets too short to hide: fewer than four characters", "use a longer secret, and keep other values out of secrets and encrypted files"))
	}
	return warnings
}

// warnNamedSecrets warns of secrets in names, aliases and tags. Reports show those
// unredacted, because they identify a resource.
func (l *Loaded) warnNamedSecrets(m *model.Manifest) []model.Problem {
	if l.Redactor == nil {
		return nil
	}
	var warnings []model.Problem
	for i := range m.Resources {
		r := &m.Resources[i]
		for _, word := range append([]string{r.Name, r.Alias}, r.Tags...) {
			if l.Redactor.Redact(word) != word {
				warnings = append(warnings, model.Problem{
					Pos: r.Pos, Advice: model.Advice{Message: "a secret is in the name, the alias or a tag of this resource, which are shown as they stand",
						Suggestion: "give it a name of its own, and put the secret into a property"},
				})
				break
			}
		}
		hasSecret := func(c model.Claim) bool { return c.Role != model.RoleNeeds && l.Redactor.Redact(c.Name) != c.Name }
		if m.Prune && model.NotesSecretObjects.In(m.Edition) && slices.ContainsFunc(r.Objects, hasSecret) {
			warnings = append(warnings, model.Problem{Pos: r.Pos, Note: true, Advice: model.Advice{
				Message:    "pruning will never remove what this resource creates, because its name or path has a secret, which the state must not hold",
				Suggestion: "keep such names in a file that is not encrypted",
			}})
		}
	}
	return warnings
}

// FindRefused returns the first manifest that is refused, or nil.
func FindRefused(all []*Loaded) *Loaded {
	for _, l := range all {
		if l.Refused != nil {
			return l
		}
	}
	return nil
}

// AbsolutePath returns the absolute path of a manifest as the user names it. It is ""
// for standard input, and for a manifest without a name, whose path is its identity.
func (l *Loaded) AbsolutePath() string {
	if l.Manifest.Name == "" || l.Manifest.Path == "-" {
		return ""
	}
	return l.Source.Identity
}

// RecoverSource reads the manifest of a run that was refused before it read that file, as for a missing --var-file.
func (l *Loaded) RecoverSource(ctx context.Context) {
	info, err := os.Stat(l.Report.Manifest)
	if l.Source.Bytes == nil && err == nil && info.Mode().IsRegular() {
		l.Source, _, _ = argfiles.ReadManifest(ctx, l.Report.Manifest, strings.NewReader("")) // without it, the run is not stored
	}
}
