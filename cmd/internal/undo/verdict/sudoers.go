package verdict

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// sudo skips lines that it cannot parse, so a rule can be lost even though the admins still have access.

// CheckSudoers is the id of the built-in check that the run added no syntax error to a declared sudoers file.
const CheckSudoers = model.CheckPrefix + "settle/sudoers"

const (
	sudoers = "/etc/sudoers"
	// wasBrokenPrefix plus a path is the key in Before for a file that was already invalid, which a rollback would not fix.
	wasBrokenPrefix = CheckSudoers + " failed for "
	visudoTimeout   = 30 * time.Second
)

// SudoersError is the first error that visudo finds in a file.
type SudoersError struct {
	File    string
	Message string   // from visudo, with file and line number but not the line's text
	Writers []string // ids of the resources that write the file
}

// FindSudoersErrors returns the errors in the sudoers files that resources write. If they write none, it does not run
// visudo.
func FindSudoersErrors(ctx context.Context, resources []model.Resource) (found []SudoersError) {
	writers := listSudoersWriters(resources)
	if len(writers) == 0 {
		return nil
	}
	for _, e := range runVisudo(ctx) {
		e.Writers = writers[e.File]
		if e.Writers == nil { // it may be part of a copied directory
			e.Writers = writers[path.Dir(e.File)]
		}
		if e.Writers != nil {
			found = append(found, e)
		}
	}
	return found
}

// listSudoersWriters maps each declared sudoers path to the ids of the resources that write it.
func listSudoersWriters(resources []model.Resource) map[string][]string {
	writers := map[string][]string{}
	for i := range resources {
		for _, c := range resources[i].Objects.Claims {
			ownsContent := c.Kind == model.ObjectPath && c.Relation == model.ClaimOwns &&
				model.Overlap(c.Part, model.PartContent)
			if ownsContent && strings.HasPrefix(c.Name, sudoers) && resources[i].Off == nil {
				writers[c.Name] = append(writers[c.Name], resources[i].ID())
			}
		}
	}
	return writers
}

// visudoError matches an error with its file and line, as sudo and sudo-rs print it.
var visudoError = model.Pattern(`(?m)^(?:visudo: )?((/[^:\n]+):\d+:.*)`)

// visudoWarning matches warnings that are formatted like errors. sudo-rs ignores the sudo settings that it does not
// support.
var visudoWarning = model.Pattern(`referenced but not defined|: cycle in |unknown setting`)

// runVisudo checks all sudoers files together, because they share aliases. It returns nil if visudo is missing.
func runVisudo(ctx context.Context) (found []SudoersError) {
	program, err := exec.LookPath("/usr/sbin/visudo") // cron's PATH lacks /usr/sbin
	if err != nil {
		program = "visudo"
	}
	ctx, cancel := context.WithTimeout(ctx, visudoTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "-c", "-f", sudoers) // without -f, visudo rejects file modes that sudo accepts
	cmd.Env = append(os.Environ(), "LC_ALL=C")
	output, err := cmd.CombinedOutput()
	if err == nil {
		return nil
	}
	for _, m := range visudoError().FindAllStringSubmatch(string(output), -1) {
		file := path.Clean(m[2])
		isListed := slices.ContainsFunc(found, func(e SudoersError) bool { return e.File == file })
		if !isListed && !visudoWarning().MatchString(m[1]) {
			found = append(found, SudoersError{File: file, Message: m[1]})
		}
	}
	return found
}

// mayWriteSudoers reports whether m writes a sudoers file, or may do so once its facts are read.
func mayWriteSudoers(m *model.Manifest) bool {
	waits := func(r model.Resource) bool {
		_, isWaiting := r.Spec.(*model.Waiting)
		return isWaiting
	}
	return len(listSudoersWriters(m.Resources)) > 0 || slices.ContainsFunc(m.Resources, waits)
}

// readSudoers runs the CheckSudoers check, which covers the resources that wrote invalid files. The first call always
// passes, and records which files are already invalid.
func (j *Judge) readSudoers(ctx context.Context) []Answer {
	m := j.run.FindWhole()
	if !mayWriteSudoers(m) {
		return nil
	}
	sign := NewBuiltinAnswer(ctx, model.Sign{ID: CheckSudoers, IsFinal: true})
	if !j.before[CheckSudoers] {
		for _, e := range runVisudo(ctx) {
			j.before[wasBrokenPrefix+e.File] = true
		}
		return []Answer{sign}
	}
	var messages []string
	for _, e := range FindSudoersErrors(ctx, m.Resources) {
		if !j.before[wasBrokenPrefix+e.File] {
			messages = append(messages, e.Message)
			sign.Covers = append(sign.Covers, e.Writers...)
		}
	}
	if messages != nil {
		sign.Err = errors.New("visudo refuses " + strings.Join(messages, "; "))
	}
	return []Answer{sign}
}
