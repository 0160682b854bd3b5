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

// sudo skips a line that it cannot parse. So the admins may keep their access while a rule is lost.

// CheckSudoers is the id of the sign that the run has brought no syntax error into a declared file of sudoers.
const CheckSudoers = model.CheckPrefix + "settle/sudoers"

const (
	sudoers = "/etc/sudoers"
	// wasBrokenPrefix and a path are a key of Before. An undo would not repair such a file.
	wasBrokenPrefix = CheckSudoers + " failed for "
	visudoTimeout   = 30 * time.Second
)

// SudoersError is the first error that visudo finds in a file.
type SudoersError struct {
	File    string
	Message string   // of visudo, with the place and without the text of the line
	Writers []string // the ids of the resources that declare content of the file
}

// FindSudoersErrors returns the errors in the files of sudoers that some resources write. Without such a file it starts no process.
func FindSudoersErrors(ctx context.Context, resources []model.Resource) (found []SudoersError) {
	writers := listSudoersWriters(resources)
	if len(writers) == 0 {
		return nil
	}
	for _, e := range askVisudo(ctx) {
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

// listSudoersWriters returns the ids of the resources that declare content of sudoers, by path.
func listSudoersWriters(resources []model.Resource) map[string][]string {
	writers := map[string][]string{}
	for i := range resources {
		for _, c := range resources[i].Objects {
			ownsContent := c.Kind == model.ObjectPath && c.Role == model.RoleOwns && model.Overlap(c.Part, model.PartContent)
			if ownsContent && strings.HasPrefix(c.Name, sudoers) && resources[i].Off == "" {
				writers[c.Name] = append(writers[c.Name], resources[i].ID())
			}
		}
	}
	return writers
}

// visudoError matches an error with its file and line, as sudo and sudo-rs print it.
var visudoError = model.Pattern(`(?m)^(?:visudo: )?((/[^:\n]+):\d+:.*)`)

// visudoWarning matches the warnings that have the form of an error. sudo-rs skips the settings of sudo that it lacks.
var visudoWarning = model.Pattern(`referenced but not defined|: cycle in |unknown setting`)

// askVisudo checks all files that sudo reads, because they share their aliases. Without visudo it finds nothing.
func askVisudo(ctx context.Context) (found []SudoersError) {
	program, err := exec.LookPath("/usr/sbin/visudo") // the PATH of cron lacks that directory
	if err != nil {
		program = "visudo"
	}
	ctx, cancel := context.WithTimeout(ctx, visudoTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "-c", "-f", sudoers) // without -f it also refuses modes that sudo accepts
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

// mayWriteSudoers reports whether a manifest declares content of sudoers, or may do so once it has its facts.
func mayWriteSudoers(m *model.Manifest) bool {
	waits := func(r model.Resource) bool {
		_, isWaiting := r.Spec.(*model.Waiting)
		return isWaiting
	}
	return len(listSudoersWriters(m.Resources)) > 0 || slices.ContainsFunc(m.Resources, waits)
}

// readSudoers returns the sign CheckSudoers, which covers the writers of the wrong files. Its first reading
// passes, and notes which files are wrong already.
func (j *Judge) readSudoers(ctx context.Context) []Answer {
	m := j.run.FindWhole()
	if !mayWriteSudoers(m) {
		return nil
	}
	sign := NewSign(ctx, model.Sign{ID: CheckSudoers, IsFinal: true})
	if !j.before[CheckSudoers] {
		for _, e := range askVisudo(ctx) {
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
