package capture

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// Written reports what a capture changed in the project. Paths are relative to the working directory.
type Written struct {
	Resources []string       `json:"resources"`
	Manifests []string       `json:"manifests"`
	Clear     []string       `json:"clear"` // unencrypted files, to review for secrets before committing
	Encrypted []model.Remark `json:"encrypted"`
	Replaced  []model.Remark `json:"replaced"`
	LeftOut   []model.Remark `json:"left_out"`
	Notes     []string       `json:"notes"`
	Owned     []string       `json:"owned"` // resources that were given `own: true`

	unowned      int  // number of new resources that --own would have marked
	hasRewritten bool // --own modified an existing file
}

// writer is the state of one Project.Write call.
type writer struct {
	*Project
	Written
	root    *os.Root // confines paths sent by a host to the project
	batch   string   // base name of the new YAML file in an existing project
	created []string // new files and directories, in creation order
	admins  []string
	sites   []model.Site
}

// Write adds the drafted resources to the project, all or none. It then copies files that were edited on the machine back
// to their sources.
func (p *Project) Write(ctx context.Context, c *model.Capture) (Written, error) {
	root, err := os.OpenRoot(filepath.Dir(p.Manifest))
	if err != nil {
		return Written{}, err
	}
	defer root.Close()
	isNew := p.IsNew()
	w := &writer{
		Project: p, root: root, admins: c.Admins, sites: c.Sites, batch: time.Now().Format(time.DateOnly),
		Resources: []string{}, Manifests: []string{}, Clear: []string{}, Notes: []string{}, Owned: []string{},
		Encrypted: []model.Remark{}, Replaced: []model.Remark{}, LeftOut: append([]model.Remark{}, c.Refused...),
	}
	if p.IsOfSite {
		w.batch = toName(p.Host, "-") + "-" + w.batch
	}
	if isNew && p.Own && hasOnlyData(c) {
		err = w.startEmpty()
	} else {
		err = w.addDrafts(c.Drafts)
	}
	if err != nil {
		for _, name := range slices.Backward(w.created) {
			_ = root.Remove(name) // best-effort cleanup
		}
		return Written{}, fmt.Errorf("nothing was written: %w", err)
	}
	for _, edit := range c.Edits {
		err := w.takeBack(ctx, edit)
		if err != nil {
			w.LeftOut = append(w.LeftOut, model.Remark{ID: edit.ID, Reason: err.Error()})
		}
	}
	w.finishOwning(isNew, c.Ownable)
	if len(w.Manifests) == 0 {
		return w.Written, nil
	}
	ignored := checkout.ListIgnored(ctx, w.path("."), w.created)
	if len(ignored) > 0 {
		w.Notes = append(w.Notes, "git ignores "+model.ListPaths(ignored)+", which the project needs: add them with git add --force")
	}
	return w.Written, p.appendTo("captured/NOTES.md", notesHead, describeOmissions(p.Host, &c.Survey, w.LeftOut))
}

func hasOnlyData(c *model.Capture) bool { return len(c.Drafts) == 0 && len(c.Data) > 0 }

// startEmpty creates a project without resources, so that captured/NOTES.md can list the data that a new machine needs.
func (w *writer) startEmpty() error {
	if err := w.addSubject("system", nil); err != nil {
		return err
	}
	return w.include([]string{"captured/system.yaml"})
}

var notInName = model.Pattern(`[^a-z0-9]+`)

func toName(text, separator string) string {
	return strings.Trim(notInName().ReplaceAllString(strings.ToLower(text), separator), separator)
}

// findFree returns the first of NAME, NAME-2 and so on that is not taken.
func findFree(name, separator string, isTaken func(string) bool) string {
	free := name
	for n := 2; isTaken(free); n++ {
		free = fmt.Sprint(name, separator, n)
	}
	return free
}

func (w *writer) has(name string) bool { return exists(w.path(name)) }

// create writes a new file. Under sudo, it chowns the file to the project's owner.
func (w *writer) create(name string, data []byte) error {
	err := w.makeDirectory(path.Dir(name))
	if err != nil {
		return err
	}
	f, err := w.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close(), w.adopt(name))
}

func (w *writer) makeDirectory(dir string) error {
	if w.has(dir) {
		return nil
	}
	err := w.makeDirectory(path.Dir(dir))
	if err == nil {
		err = w.root.Mkdir(dir, 0o755)
	}
	if err != nil {
		return err
	}
	return w.adopt(dir)
}

func (w *writer) adopt(name string) error {
	w.created = append(w.created, name)
	return w.giveToOwner(w.path(name))
}

func (w *writer) createEncrypted(name string, text []byte, reason string) error {
	to, err := w.readRecipients(name)
	if err != nil {
		return err
	}
	data, err := encrypted.Encrypt(text, to)
	if err != nil {
		return err
	}
	w.Encrypted = append(w.Encrypted, model.Remark{ID: w.path(name), Reason: reason})
	return w.create(name, data)
}

// readRecipients returns the public keys to encrypt name for. It falls back to the project's .recipients, which the normal
// search misses for a new project outside the working directory.
func (w *writer) readRecipients(name string) (encrypted.Recipients, error) {
	to, err := encrypted.ReadRecipients(w.path(name))
	if errors.Is(err, encrypted.ErrNoRecipients) {
		return encrypted.ReadRecipients(w.path("new" + encrypted.Extension))
	}
	return to, err
}

func (p *Project) isPlain(name string) bool {
	return slices.ContainsFunc(p.Plain, func(dir string) bool { return disk.IsWithin(name, path.Clean(strings.TrimPrefix(dir, "file#"))) })
}

func hasSecret(d model.Draft) bool {
	return d.Content != nil && d.Content.Secret != "" || slices.ContainsFunc(d.Settings, func(s model.Setting) bool { return s.IsSecret })
}

// overrule clears the secret flags of the drafts under a --plain path.
func (w *writer) overrule(drafts []model.Draft) {
	for _, d := range drafts {
		if !w.isPlain(strings.TrimPrefix(d.For, "file#")) {
			continue
		}
		if d.Content != nil {
			d.Content.Secret = ""
		}
		for i := range d.Settings {
			d.Settings[i].IsSecret = false
		}
	}
}

// secure creates .recipients if secrets must be encrypted and that file is missing. If no public key is available, it drops
// the drafts that contain secrets.
func (w *writer) secure(drafts []model.Draft) ([]model.Draft, error) {
	w.overrule(drafts)
	_, err := w.readRecipients("secrets/new" + encrypted.Extension)
	if !slices.ContainsFunc(drafts, hasSecret) || !errors.Is(err, encrypted.ErrNoRecipients) {
		return drafts, nil
	}
	list, keyFiles := w.Keys.ListPublic(!w.IsRemote)
	if keyFiles != nil {
		w.Notes = append(w.Notes, fmt.Sprintf("only %s can open the secrets: add the public keys of the admins to %s, and run settle secret rekey",
			strings.Join(keyFiles, " and "), w.path(".recipients")))
		return drafts, w.create(".recipients", []byte(list))
	}
	leftOut := map[string]bool{}
	for _, d := range drafts {
		if hasSecret(d) && !leftOut[d.For] {
			leftOut[d.For] = true
			w.LeftOut = append(w.LeftOut, model.Remark{ID: d.For, Reason: "it has a secret, and no usable key was found: put your public key into " + w.path(".recipients") + ", and capture again"})
		}
	}
	drafts = slices.DeleteFunc(drafts, func(d model.Draft) bool { return leftOut[d.For] })
	for i := range drafts {
		drafts[i].Require = slices.DeleteFunc(drafts[i].Require, func(id string) bool { return leftOut[id] })
	}
	return drafts, nil
}

func (w *writer) addDrafts(drafts []model.Draft) error {
	drafts, err := w.secure(drafts)
	if err != nil {
		return err
	}
	var subjects, includes []string
	bySubject := map[string][]resource{}
	for _, r := range turnEdges(drafts) {
		subject := w.batch
		if w.IsNew() {
			subject = toName(r.Subject, "-")
		}
		if bySubject[subject] == nil {
			subjects = append(subjects, subject)
		}
		bySubject[subject], w.Resources = append(bySubject[subject], r), append(w.Resources, r.String())
	}
	for _, subject := range subjects {
		name := findFree(subject, "-", func(name string) bool { return w.has("captured/"+name+".yaml") || w.has("secrets/"+name+".yaml.age") })
		err = w.addSubject(name, bySubject[subject])
		if err != nil {
			return err
		}
		includes = append(includes, "captured/"+name+".yaml")
	}
	if includes == nil {
		return nil
	}
	return w.include(includes)
}

// nameSource returns an unused project path for the copy of file. It alters names that git or settle would treat specially,
// such as dotfiles.
func (w *writer) nameSource(file, extension string) string {
	file = strings.ReplaceAll(file, "/.", "/dot.")
	if path.Ext(file) == encrypted.Extension || path.Ext(file) == ".recipients" {
		file += ".copy"
	}
	dir := "files"
	if w.IsOfSite {
		dir += "/" + toName(w.Host, "-")
	}
	return findFree(dir+file, "-", func(name string) bool { return w.has(name) || w.has(name+encrypted.Extension) }) + extension
}

// addSource writes a captured file into the project and returns its relative path.
func (w *writer) addSource(d model.Draft) (string, error) {
	if !path.IsAbs(d.Name) || !fs.ValidPath(d.Name[1:]) {
		return "", fmt.Errorf("the host names the file %q, which is no clean absolute path", d.Name)
	}
	if d.Content.Secret != "" {
		name := w.nameSource(d.Name, encrypted.Extension)
		return name, w.createEncrypted(name, d.Content.Bytes, d.Content.Secret)
	}
	name := w.nameSource(d.Name, "")
	w.Clear = append(w.Clear, w.path(name))
	return name, w.create(name, d.Content.Bytes)
}
