package programs

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing/fstest"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// storedFolder is the copy of a type in a record of undo.
type storedFolder struct {
	Type  *program.Type     `json:"type"`
	Files map[string][]byte `json:"files"`
}

// named has each *program.Type that this process has named in a subject, by the name of its copy.
// The reverser belongs to another table than the resource.
var named sync.Map

// pack returns the type with its files, and a name for that text.
func (k *kind) pack() (name string, text []byte) {
	stored := storedFolder{k.Type, map[string][]byte{}}
	_ = fs.WalkDir(k.Files, ".", func(name string, d fs.DirEntry, err error) error { // the loader has read them into memory
		if err == nil && !d.IsDir() {
			stored.Files[name], err = fs.ReadFile(k.Files, name)
		}
		return err
	})
	text, _ = json.Marshal(stored) // it has no value that JSON lacks
	sum := sha256.Sum256(text)
	return fmt.Sprintf("type-%s-%x.json", k.Name, sum[:8]), text
}

// folderName returns the name of the type's copy in a record, and makes the type known under it.
func (k *kind) folderName() string {
	k.naming.Do(func() {
		k.folder, _ = k.pack()
		named.Store(k.folder, k.Type)
	})
	return k.folder
}

// store copies the type into the directory of a record, unless that has it.
func (k *kind) store(dir string) error {
	target := filepath.Join(dir, k.folderName())
	if _, err := os.Lstat(target); err == nil {
		return nil
	}
	_, text := k.pack()
	file, err := os.CreateTemp(dir, "new-")
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	if err := os.Rename(file.Name(), target); err != nil {
		return err
	}
	return syncDirectories(dir)
}

// openKind returns a type that knows nothing of what the manifest declares.
func (r *Runner) openKind(folder, dir string) (*kind, error) {
	known, ok := r.kinds.Load(folder)
	if !ok {
		t, err := r.findType(folder, dir)
		if err != nil {
			return nil, fmt.Errorf("read the copy of its type: %w", err)
		}
		k := &kind{Runner: r, Type: t}
		k.naming.Do(func() { k.folder = folder })
		known, _ = r.kinds.LoadOrStore(folder, k)
	}
	k, _ := known.(*kind)
	return k, nil
}

// findType returns a type of this process, or else its copy. Without dir any record serves, because the name has a sum of the content.
func (r *Runner) findType(folder, dir string) (*program.Type, error) {
	known, _ := named.Load(folder)
	if t, ok := known.(*program.Type); ok {
		return t, nil
	}
	name := filepath.Join(dir, folder)
	if dir == "" {
		found, _ := fs.Glob(os.DirFS(r.env.StateDir), "*/undo/*/"+folder) // the pattern is valid
		if len(found) == 0 {
			return nil, fs.ErrNotExist
		}
		name = filepath.Join(r.env.StateDir, found[0])
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return unpack(text)
}

// unpack is the reverse of pack.
func unpack(text []byte) (*program.Type, error) {
	files := fstest.MapFS{}
	stored := storedFolder{Type: &program.Type{Files: files}}
	err := json.Unmarshal(text, &stored)
	for name, data := range stored.Files {
		files[name] = &fstest.MapFile{Data: data}
	}
	return stored.Type, err
}

// decodeCall is the reverse of encode.
func (r *Runner) decodeCall(text []byte, object model.Object, dir string) (res *resource, proof string, err error) {
	var c call
	if err := json.Unmarshal(text, &c); err != nil {
		return nil, "", fmt.Errorf("read its undo snapshot: %w", err)
	}
	k, err := r.openKind(c.Folder, dir)
	values, _ := readValues(c.Values) // encode has written them
	return &resource{
		kind: k, object: object, timeout: time.Duration(c.Timeout), sensitive: c.Sensitive, spared: c.Spared, onceSecret: c.Held, isOfUndo: true,
		Instance: program.Instance{Name: c.Name, Absent: c.Absent, Values: values, RunAs: c.RunAs, Owns: c.Owns},
	}, c.Proof, err
}

// NewReverser returns the reverser for the objects of all programs.
func (r *Runner) NewReverser() model.Reverser {
	return model.Reverser{Describe: r.describe, Return: r.giveBack}
}

// describe asks get as for the second look, which spares it the network.
func (r *Runner) describe(ctx context.Context, s model.Subject, dir string) (model.Description, error) {
	declared, proof, err := r.decodeCall([]byte(s.Detail), s.Object, dir)
	if err == nil && dir != "" {
		err = declared.store(dir)
	}
	if err != nil || s.Part == model.PartRefresh {
		return model.Description{State: []byte(s.Detail)}, err
	}
	have, err := declared.get(ctx, model.Ask{IsSecondLook: true})
	if err == nil && !have.isPresent() && len(have[saysRefuse]) > 0 { // such an answer does not prove that it is absent
		err = declared.refuse(have)
	}
	if err != nil {
		return model.Description{}, err
	}
	former, lasting := declared.findFormer(have, proof)
	d := model.Description{IsAbsent: former.Absent, State: []byte(former.encode("")), Lasting: lasting}
	if _, recalled := splitFormer(have[saysFormer]); len(recalled) == 0 { // else the answer does not tell the state
		d.Sum = r.env.Sum(former.ensure(), former.Name, sortJSON(value.JSON(former.Values)))
	}
	return d, nil
}

// giveBack returns the step that makes an object as it was.
func (r *Runner) giveBack(ret model.Return) model.Spec {
	former, _, err := r.decodeCall(ret.Former.State, ret.Object, ret.Dir)
	if err != nil {
		return &kit.Driver{Compare: func(context.Context, model.Ask) (*kit.Change, error) { return nil, err }}
	}
	former.id, former.sensitive = ret.ID, former.sensitive || ret.HasSecret
	isKnown := func(text string) bool { return r.env.Redact.Redact(text) == kit.Hidden }
	former.formerSecrets, _ = secret.New(slices.DeleteFunc(former.listSecretValues(), isKnown))
	former.keys.isAutomatic, former.keys.isForced = ret.IsAutomatic, ret.IsForced
	compare := former.compareFormer
	switch {
	case ret.Part == model.PartRefresh:
		compare = former.compareRefreshed
	case former.Absent:
		former.id, former.foreign = "", former.spared
		compare = func(ctx context.Context, ask model.Ask) (*kit.Change, error) {
			return former.compareLeftover(ctx, ask, model.Leftover{ID: ret.ID, Object: ret.Object, IsStep: true}, former.Identity)
		}
	}
	return former.drive(compare)
}

// compareFormer is compareObject for a step of an undo. The object stays where its program refuses, or would destroy files.
func (r *resource) compareFormer(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	if err != nil {
		return nil, err
	}
	if len(have[saysRefuse]) > 0 {
		return &kit.Change{Decision: model.Decision{Keep: r.join(have[saysRefuse])}}, nil
	}
	r.onceSecret = toSet(append(listOnceSecret(ask.LastState), r.onceSecret...))
	c, err := r.findChange(have)
	if err != nil {
		return nil, err
	}
	ask.Refresh = model.No // that is a step of its own
	if _, err := r.complete(c, have, ask); err != nil {
		return nil, err
	}
	if c.lost != "" {
		return &kit.Change{Decision: model.Decision{Keep: "its return " + c.lost}}, nil
	}
	c.LastState, c.Traces = strings.Join(r.onceSecret, " "), nil
	return &c.Change, nil
}

// compareRefreshed returns the refresh of an object whose publishers have returned.
func (r *resource) compareRefreshed(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	c := &change{Change: kit.Change{Object: r.object}}
	c.LastState = ask.LastState
	if ask.Refresh != model.Yes {
		return &c.Change, nil
	}
	have, err := r.get(ctx, model.Ask{IsSecondLook: true})
	if err == nil && have.isPresent() {
		r.prepare(c, ask)
	}
	return &c.Change, err
}
