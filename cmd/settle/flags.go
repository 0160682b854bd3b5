package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// manifestArgs is the argument of the commands that take several manifests.
type manifestArgs struct {
	Manifests []string `arg:"" optional:"" name:"manifest" sep:"none" help:"Manifests, run one after the other; - is standard input. Default: settle.yaml."`
}

// manifestArg is the argument of the commands that take one.
type manifestArg struct {
	Manifest string `arg:"" optional:"" help:"The manifest; - is standard input. Default: settle.yaml."`
}

// reportFlags belong to the commands that make a report.
type reportFlags struct {
	Output string `short:"o" enum:"text,json,jsonl" default:"text" placeholder:"FORMAT" help:"Format of standard output: text, json (one document) or jsonl (one event per line)."`
	Strict bool   `help:"Treat warnings of the manifest as problems (exit 65). A warning during the run fails its resource."`
	CI     string `enum:"auto,github,gitlab,none" default:"auto" placeholder:"SYSTEM" help:"Output for a CI system: auto (from environment variables), github, gitlab or none."`

	Report []publish.File `sep:"none" placeholder:"FORMAT=FILE" help:"Write the report to a file, also after a failure: html, json, jsonl, junit, markdown or metrics. Repeatable."`
}

// runFlags are the flags of apply and plan. plan has all of them, so that the word
// apply can be replaced by plan in every command line.
type runFlags struct {
	Parallel       *int   `placeholder:"N" help:"Run at most N resources at once. Default: parallel in the manifest, else 1."`
	FailFast       bool   `help:"Start no further resource after the first failure that is not ignored, except a command with closes."`
	CleanEnv       bool   `help:"Start every command from a clean environment."`
	Grace          span   `default:"10s" placeholder:"TIME" help:"Time that a command gets to end after a signal, before it is killed. Default: 10s."`
	RunTimeout     span   `placeholder:"TIME" help:"Stop the whole run after this time, as an interrupt does (exit 1)."`
	StateDir       string `placeholder:"DIR" help:"The state directory. Default: SETTLE_STATE_DIR, else /var/lib/settle for root, else $$XDG_STATE_HOME/settle."`
	NoState        bool   `help:"Keep no state and take no lock."`
	LockTimeout    span   `placeholder:"TIME" help:"How long to wait for another apply of the same manifest. Default: no wait. plan never waits."`
	OnMissingState string `enum:",ignore,refresh,fail" default:"" placeholder:"ACTION" help:"When there is no state of earlier runs: ignore, refresh (repeat the reloads once) or fail. Default: on_missing_state in the manifest, else ignore."`

	Refresh []string `sep:"none" placeholder:"REF" help:"Refresh this resource (type#name, or only the name if it is unique): a command runs again. If it changes, settle refreshes its subscribers. Repeatable."`

	Prune    bool `help:"Remove what settle has created or owns for resources that have left the manifest."`
	PruneNow bool `help:"Like --prune, but remove and purge first, whether or not the declared resources succeed."`

	Undo  model.UndoMode `enum:",auto,manual,never" default:"" placeholder:"MODE" help:"auto (record the run, and undo it if it breaks a check, a service or the login), manual (only record) or never. Default: undo in the manifest, else auto."`
	Again bool           `help:"Repeat changes that were undone. Also stop an old service again for a replacement that has failed."`
	Older bool           `help:"Go on although this checkout lacks the commit that a host got last, and revert its changes. With --only or tags, the host still remembers the newer commit."`
	Adopt bool           `help:"Take over the state of another manifest with the same name, including its owed refreshes, or give a host its present name. A plan shows what that would prune. With a saved plan, give it to both plan and apply. It also takes the state of renamed_from, but brings back no name that this key has given up, and does not replace --older."`

	Follow bool `help:"This checkout is a branch that the host pulls: wait (exit 75) until it has the commit that a person applied, and then follow it wherever it moves."`

	DetailedExitcode bool `help:"Exit 2 when apply changed something or plan found something to do."`

	Stream *bool `help:"Print each line that a command writes, at once and after the name of its resource. The output of facts, guards, checks, helpers and commands that a secret fact requires stays hidden. -q turns this off. Default: SETTLE_STREAM."`
}

// span is a length of time, written as in a manifest: 90s, 5m, 1d.
type span time.Duration

// UnmarshalText parses the value of a flag.
func (s *span) UnmarshalText(text []byte) error {
	d, err := model.ParseDuration(string(text))
	*s = span(d)
	return err
}

// Validate refuses values and combinations that make no sense. kong calls it.
func (f *runFlags) Validate() error {
	switch {
	case f.Parallel != nil && *f.Parallel < 1:
		return errors.New("--parallel must be at least 1")
	case f.NoState && f.StateDir != "":
		return errors.New("--no-state and --state-dir exclude each other: give one of them")
	case f.NoState && (f.Prune || f.PruneNow):
		return errors.New("--no-state and --prune exclude each other: only the state knows what settle has created")
	case f.NoState && f.Undo != "" && f.Undo != model.UndoNever:
		return errors.New("--no-state and --undo exclude each other: an undo needs the record in the state")
	case f.NoState && f.OnMissingState != "":
		return errors.New("--no-state and --on-missing-state exclude each other: without state there is no state that can be missing")
	}
	_, err := f.isStreaming()
	return err
}

// selectFlags belong to the commands that can be about a part of a manifest.
type selectFlags struct {
	Only     []string `sep:"none" placeholder:"REF" help:"Select this resource (type#name, or only the name if it is unique) and everything it depends on. A command with closes runs alone. Repeatable."`
	Tags     []string `placeholder:"TAG" help:"Select resources with one of these tags and everything they depend on."`
	SkipTags []string `placeholder:"TAG" help:"Leave out resources with one of these tags. Their dependents do not wait for them."`
}

// Validate refuses a malformed reference and an empty tag. kong calls it.
func (f *selectFlags) Validate() error {
	for _, ref := range f.Only {
		if _, ok := model.ParseRef(ref); !ok && (ref == "" || strings.Contains(ref, "#")) {
			return fmt.Errorf("--only takes a reference such as exec#reload, or a name such as reload, not %q", ref)
		}
	}
	switch {
	case isEmptyList(f.Tags):
		return errors.New("--tags names no tag: leave it out for all resources")
	case isEmptyList(f.SkipTags):
		return errors.New("--skip-tags names no tag: leave it out to skip none")
	}
	return nil
}

// isEmptyList reports whether a flag was given without a value. "$TAGS" in a pipeline
// that does not set it must not select every resource.
func isEmptyList(tags []string) bool {
	return tags != nil && (len(tags) == 0 || slices.Contains(tags, ""))
}

// valueFlags are the flags of every command that loads a manifest: the values of its
// expressions.
type valueFlags struct {
	Var       []assignment `sep:"none" placeholder:"NAME=VALUE" help:"A value for $${var.NAME}. Repeatable."`
	VarFile   []string     `sep:"none" placeholder:"FILE" help:"A YAML, JSON or .env file with values of variables; - is standard input. Repeatable; later files win. --var wins over all files. In a .env file, a backslash in an unquoted value escapes nothing: write password='a$b'."`
	Fact      []assignment `sep:"none" placeholder:"NAME=VALUE" help:"Replace the fact $${host.NAME}. NAME can be a path, as in interfaces.eth0.mtu=1500. Repeatable."`
	FactsFile []string     `sep:"none" placeholder:"FILE" help:"A YAML or JSON file with facts; - is standard input. --fact wins over it. Repeatable."`
	keyFlags
	vaultFlags
}

// assignment is one --var or --fact.
type assignment manifests.Given

// UnmarshalText reads NAME=VALUE.
func (g *assignment) UnmarshalText(text []byte) error {
	name, value, ok := strings.Cut(string(text), "=")
	switch {
	case !ok && strings.Contains(name, ":"): // the value may be a secret
		return errors.New("want NAME=VALUE, not NAME:VALUE")
	case !ok:
		return fmt.Errorf("want NAME=VALUE, not %q", text)
	case strings.TrimSpace(name) == "":
		return errors.New("want NAME=VALUE: there is no name")
	}
	g.Key, g.Text = name, value
	return nil
}

func convertGiven(list []assignment) []manifests.Given {
	var all []manifests.Given
	for _, g := range list {
		all = append(all, manifests.Given(g))
	}
	return all
}

// files returns the files of values. settle reads them, so no report may replace them.
func (f *valueFlags) files() []string {
	return slices.Concat(f.VarFile, f.FactsFile, f.Identity, f.VaultPasswordFile)
}

// stateFlags are the flags of the commands that read the state.
type stateFlags struct {
	StateDir string `placeholder:"DIR" help:"The state directory. Default: SETTLE_STATE_DIR, else /var/lib/settle for root, else $$XDG_STATE_HOME/settle."`
}

// lockFlags are the flags of the commands that change the state.
type lockFlags struct {
	stateFlags
	LockTimeout span `placeholder:"TIME" help:"How long to wait for an apply of the same manifest. Default: no wait."`
}

// Validate refuses an empty name and a second `-`. kong calls it.
func (m *manifestArgs) Validate() error {
	dashes := 0
	for _, path := range m.Manifests {
		switch path {
		case "":
			return errors.New("the name of a manifest is empty: leave it out for settle.yaml")
		case "-":
			dashes++
		}
	}
	if dashes > 1 {
		return errors.New("- is named twice: standard input can be read once")
	}
	return nil
}

// hideCredentials returns references or names with *** in place of a URL's credentials, as the id of a command has it.
func hideCredentials(refs []string) (hidden []string) {
	for _, ref := range refs {
		if strings.Contains(ref, "#") {
			hidden = append(hidden, secret.HideInID(ref))
		} else {
			hidden = append(hidden, secret.HideInCommand(ref))
		}
	}
	return hidden
}

// selection returns what the flags select.
func (f *selectFlags) selection() model.Selection {
	return model.Selection{Only: hideCredentials(f.Only), Tags: f.Tags, SkipTags: f.SkipTags}
}

func defaultToSettleYAML(paths []string) []string {
	if len(paths) == 0 {
		return []string{argfiles.DefaultManifest}
	}
	return paths
}

// keyFlags are the flags of every command that may decrypt a file.
type keyFlags struct {
	Identity []string `sep:"none" placeholder:"FILE" help:"A private age or ssh key for encrypted values. Default: SETTLE_IDENTITY, else your ssh key, and for root the ssh host key. Repeatable."`
}

func (f keyFlags) keys() *encrypted.Keys {
	return encrypted.NewKeys(encrypted.Options{Files: f.Identity, Ask: true})
}

// errSeveral refuses several manifests for one saved plan.
var errSeveral = errors.New("a saved plan is of one manifest: name one")
