package provision

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// helperPlace is where the helper runs in this run. All values but onHost belong to helper_on: controller.
type helperPlace int

const (
	onHost             helperPlace = iota
	onOwnController                // this machine is the controller
	onRemoteController             // the run has come over ssh
	onNoController                 // the run has --as, or is in a fleet, so the helper is not called
)

// trusted lists the properties that the controller must evaluate itself. They decide whether a host is served, what runs on
// the controller, and what is signed.
var trusted = []string{
	"name", "when", "control", "tags", "tries", "helper_on", "helper", "identity", "features", "timeout", "sensitive", "pause_file",
	"jwt_verify", "jwt_signing_key", "jwt_signing_token", "server_jwt_validity", "cert_deny_list", "upgrade_optional",
}

func (s *server) runsHelperHere() bool { return s.place == onHost || s.place == onOwnController }

// decodeDelegation reads helper_on. An unknown value counts as controller, so that it is refused before any key is sent.
func (s *server) decodeDelegation(b *model.Body) {
	if b.Text("helper_on") == "controller" {
		refuseEnvironment(b)
	} else if !slices.Contains(b.Unknown, "helper_on") {
		return
	}
	switch {
	case s.w.AskController != nil:
		s.place = onRemoteController
	case s.w.LacksController:
		s.place = onNoController
	default:
		s.place = onOwnController
	}
	if slices.Contains(b.Unknown, "inventory") { // the host's value counts, and not a default that it overrides
		s.inventory = nil
	}
	s.id = b.Ref.String()
	b.Delegation = &model.Delegation{
		Identity: s.identity, Programs: s.listHelperFiles(), Keys: []string{s.signingKey, s.signingToken}, Problems: listUntrusted(b),
		Serve: s.serve, ListNotes: func(on model.Controller) []string { return s.localize(on).noteControllerFiles(on.IsPlan) },
		Notes: noteUntrustedInventory(b),
	}
	if s.features.JWT {
		b.Delegation.TokenFile = s.jwt
	}
}

// noteUntrustedInventory returns a note if the host supplies a declared inventory that uses no fact. An inventory with a
// fact is meant to come from the host.
func noteUntrustedInventory(b *model.Body) model.Problems {
	if !slices.Contains(b.Unknown, "inventory") || slices.Contains(b.NeedFacts, "inventory") {
		return nil
	}
	return model.Problems{{
		Pos: b.Pos, ID: b.Ref.String(), Property: "inventory", Note: true,
		Message:    "each host can choose the whole inventory, because it depends on the host's ${env.…}, on a hierarchy or on a secret behind a passphrase",
		Suggestion: "use a variable that your machine can evaluate; if the helper grants nothing by the inventory, add a fact such as ${host.fqdn}",
	}}
}

// noteControllerFiles returns the notes about the controller's files. In a plan, it also reports a missing helper, script,
// key or token, and an existing pause_file, because the host cannot check these files.
func (s *server) noteControllerFiles(isPlan bool) []string {
	notes := s.noteSignerExpiry()
	if !isPlan || len(s.helper) == 0 {
		return notes
	}
	if _, err := proc.LookPath(s.helper[0], s.base.Dir, s.w.Command(s.base, s.helper).Path); err != nil {
		notes = append(notes, "the controller cannot run the helper: "+err.Error())
	}
	for _, file := range s.listRequiredFiles() {
		switch _, err := os.Stat(file.path); {
		case file.path == "" || err == nil:
		case errors.Is(err, fs.ErrNotExist):
			notes = append(notes, "the controller cannot find "+file.label+" "+file.path+"; correct the path")
		default:
			notes = append(notes, "the controller cannot read "+file.label+": "+err.Error()+"; correct the path or its permissions")
		}
	}
	if _, err := os.Lstat(s.pauseFile); err == nil {
		notes = append(notes, "provisioning is paused on the controller; remove "+s.pauseFile+" to resume")
	}
	return notes
}

// requiredFile is a file that the controller needs to serve a host. Its path may be "".
type requiredFile struct{ label, path string }

func (s *server) listRequiredFiles() []requiredFile {
	required := []requiredFile{{"jwt_signing_key", s.signingKey}, {"jwt_signing_token", s.signingToken}}
	if s.features.JWT && !isHexKey(s.verify) {
		required = append(required, requiredFile{"jwt_verify", s.verify})
	}
	arguments := s.helper[1:]
	first := slices.IndexFunc(arguments, func(word string) bool { return !strings.HasPrefix(word, "-") })
	if interpreter().MatchString(filepath.Base(s.helper[0])) && first >= 0 && scriptPath().MatchString(arguments[first]) {
		required = append(required, requiredFile{"the helper's script", s.resolveArgument(arguments[first])})
	}
	return required
}

// Only the script of an interpreter has to exist. Another argument may be a log, the path of a URL, or a line of shell.
var (
	interpreter = model.Pattern(`^((ba|da|z)?sh|python|ruby|perl|node|php)[\d.]*$`)
	scriptPath  = model.Pattern(`^[\w.-]*/[\w./-]+$`)
)

// resolveArgument returns an argument of the helper, or the value in --key=FILE, as an absolute path.
func (s *server) resolveArgument(word string) string {
	if _, value, ok := strings.Cut(word, "="); ok && !filepath.IsAbs(word) {
		word = value
	}
	if filepath.IsAbs(word) {
		return filepath.Clean(word)
	}
	return filepath.Join(s.base.Dir, word)
}

func refuseEnvironment(b *model.Body) {
	const message = "helper_on: controller excludes environment, because every host gets the manifest"
	const suggestion = "export the variable on the controller, where the helper inherits it"
	switch {
	case slices.Contains(b.Unknown, "environment"): // the loader drops the problems of an unknown property
		b.Refuse("helper_on", message, suggestion)
	case b.Has("environment"):
		b.Refuse("environment", message, suggestion)
	}
}

// listUntrusted returns an error for each trusted property that this load could not evaluate.
func listUntrusted(b *model.Body) (problems model.Problems) {
	id := b.Ref.String()
	if b.Name == "" {
		id = ""
	}
	for _, property := range trusted {
		if slices.Contains(b.Unknown, property) {
			problems = append(problems, model.Problem{
				Pos: b.Pos, ID: id, Property: property,
				Message: "with helper_on: controller your machine must evaluate this, but it depends on a host's facts or environment, " +
					"on a hierarchy that reads them, or on a locked secret",
				Suggestion: "use inventory.name, inventory.groups or a variable from the file of hosts; write a path without ${env.…}, which is the host's",
			})
		}
	}
	return problems
}

// listHelperFiles returns each word of the helper's command line as an absolute path, also the value in --key=FILE. It omits
// a program that is found in PATH.
func (s *server) listHelperFiles() (paths []string) {
	for i, word := range s.helper {
		switch {
		case i > 0:
			paths = append(paths, s.resolveArgument(word))
		case filepath.IsAbs(word):
			paths = append(paths, filepath.Clean(word))
		case strings.Contains(word, "/"):
			paths = append(paths, filepath.Join(s.base.Dir, word))
		}
	}
	return paths
}
