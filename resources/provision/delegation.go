package provision

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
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
	}
}

// noteControllerFiles returns the notes about the controller's files. In a plan, it also reports a missing helper,
// jwt_signing_key or jwt_signing_token, and an existing pause_file, because the host cannot check these files.
func (s *server) noteControllerFiles(isPlan bool) []string {
	notes := s.noteSignerExpiry()
	if !isPlan || len(s.helper) == 0 {
		return notes
	}
	if _, err := s.w.LookPath(s.helper[0], s.base.Dir, s.w.Command(s.base, s.helper).Path); err != nil {
		notes = append(notes, "the controller cannot run the helper: "+err.Error())
	}
	for _, file := range []struct{ property, path string }{{"jwt_signing_key", s.signingKey}, {"jwt_signing_token", s.signingToken}} {
		switch _, err := os.Stat(file.path); {
		case file.path == "" || err == nil:
		case errors.Is(err, fs.ErrNotExist):
			notes = append(notes, "the controller cannot find "+file.property+" "+file.path+"; correct the path")
		default:
			notes = append(notes, "the controller cannot read "+file.property+": "+err.Error()+"; correct the path or its permissions")
		}
	}
	if _, err := os.Lstat(s.pauseFile); err == nil {
		notes = append(notes, "provisioning is paused on the controller; remove "+s.pauseFile+" to resume")
	}
	return notes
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
			problems = append(problems, model.Problem{Pos: b.Pos, ID: id, Property: property, Advice: model.Advice{
				Message: "with helper_on: controller your machine must evaluate this, but it depends on a host's facts or environment, " +
					"on a hierarchy that reads them, or on a locked secret",
				Suggestion: "use inventory.name, inventory.groups or a variable from the file of hosts; write a path without ${env.…}, which is the host's",
			}})
		}
	}
	return problems
}

// listHelperFiles returns each word of the helper's command line as an absolute path, also the value in --key=FILE. It omits
// a program that is found in PATH.
func (s *server) listHelperFiles() (paths []string) {
	for i, word := range s.helper {
		if _, value, ok := strings.Cut(word, "="); ok && i > 0 && !filepath.IsAbs(word) {
			word = value
		}
		switch {
		case filepath.IsAbs(word):
			paths = append(paths, filepath.Clean(word))
		case i > 0 || strings.Contains(word, "/"):
			paths = append(paths, filepath.Join(s.base.Dir, word))
		}
	}
	return paths
}
