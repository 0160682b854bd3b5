package programs

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing/fstest"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/providers/replace"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// storedFolder is a script type with its files, as stored in an undo record.
type storedFolder struct {
	Type  *program.Type     `json:"type"`
	Files map[string][]byte `json:"files"`
}

// named maps each folderName computed in this process to its *program.Type. It is global, because undo uses a different
// Runner than the resources do.
var named sync.Map

// pack serializes the type with its files, and returns a file name that contains a digest of the result.
func (k *kind) pack() (name string, text []byte) {
	stored := storedFolder{k.Type, map[string][]byte{}}
	_ = fs.WalkDir(k.Files, ".", func(name string, d fs.DirEntry, err error) error { // cannot fail: the files are in memory
		if err == nil && !d.IsDir() {
			stored.Files[name], err = fs.ReadFile(k.Files, name)
		}
		return err
	})
	text, _ = json.Marshal(stored) // all fields can be marshaled
	sum := sha256.Sum256(text)
	return fmt.Sprintf("type-%s-%x.json", k.Name, sum[:8]), text
}

// folderName returns the file name of the type's copy in an undo record, and registers the type in named.
func (k *kind) folderName() string {
	k.naming.Do(func() {
		k.folder, _ = k.pack()
		named.Store(k.folder, k.Type)
	})
	return k.folder
}

// store writes a copy of the type into the undo record's directory, unless it is already there.
func (k *kind) store(dir string) error {
	target := filepath.Join(dir, k.folderName())
	if _, err := os.Lstat(target); err == nil {
		return nil
	}
	_, text := k.pack()
	return replace.File(target, text, 0o600)
}

// openKind returns the stored type named folder, without any declared resources.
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

// findType returns the type from named, or else loads its copy from dir. If dir is "", any undo record will do, because the
// file name contains a digest of the content.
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
	values, _ := readValues(c.Values) // encode wrote them, so they are valid
	return &resource{
		kind: k, object: object, timeout: time.Duration(c.Timeout), sensitive: c.Sensitive, spared: c.Spared, onceSecret: c.Held, isOfUndo: true,
		Name: c.Name, Absent: c.Absent, Values: values, RunAs: c.RunAs, Owns: c.Owns,
		storedItems: c.Items,
	}, c.Proof, err
}

// NewReverser returns the functions that snapshot and restore the objects of all script types.
func (r *Runner) NewReverser() model.Reverser {
	return model.Reverser{Describe: r.describe, Return: r.giveBack, ListAccounts: listAccounts}
}

// listAccounts returns the `run_as` user and the values in a snapshot. A snapshot does not say which properties name an
// account.
func listAccounts(d model.Snapshot) []string {
	var c call
	_ = json.Unmarshal(d.State, &c) // the undo step reports a damaged snapshot
	values, _ := readValues(c.Values)
	names := []string{c.RunAs}
	for _, e := range values {
		names = append(names, toText(e.Value))
	}
	return names
}

// describe takes an undo snapshot. It runs `get` with SETTLE_SECOND_LOOK, so that the script can skip network access.
func (r *Runner) describe(ctx context.Context, s model.UndoTarget, dir string) (model.Snapshot, error) {
	declared, proof, err := r.decodeCall([]byte(s.Detail), s.Object, dir)
	if err == nil && dir != "" {
		err = declared.store(dir)
	}
	if err != nil || s.Part == model.PartRefresh {
		return model.Snapshot{State: []byte(s.Detail)}, err
	}
	have, err := declared.get(ctx, model.Ask{Purpose: model.ForReading})
	if err == nil && !have.isPresent() && len(have[saysRefuse]) > 0 { // after `@refuse`, the object may exist anyway
		err = declared.refuse(have)
	}
	if err != nil {
		return model.Snapshot{}, err
	}
	former, lasting := declared.findFormer(have, proof)
	d := model.Snapshot{IsAbsent: former.Absent, State: []byte(former.encode("")), Lasting: lasting}
	if _, recalled := splitFormer(have[saysFormer]); len(recalled) == 0 { // otherwise `get` cannot report the full state
		d.Sum = r.env.Sum(former.ensure(), former.Name, sortJSON(value.JSON(former.Values)))
	}
	return d, nil
}

// giveBack returns the undo step that restores an object from its snapshot.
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
	case former.Access.Close != nil && (ret.Account != "" || ret.Revokes):
		compare = func(ctx context.Context, ask model.Ask) (*kit.Change, error) {
			return former.compareReopened(ctx, ask, !ret.Revokes)
		}
	case former.Absent:
		former.id, former.foreign = "", former.spared
		compare = func(ctx context.Context, ask model.Ask) (*kit.Change, error) {
			return former.compareLeftover(ctx, ask, model.Leftover{ID: ret.ID, Object: ret.Object, IsStep: true}, former.Identity)
		}
	}
	return former.drive(compare)
}

// compareFormer is like compareObject, for an undo step. The object is not rolled back if the script refuses, or if that
// would destroy files.
func (r *resource) compareFormer(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	if err != nil {
		return nil, err
	}
	if len(have[saysRefuse]) > 0 {
		return keepFor(r.join(have[saysRefuse])), nil
	}
	last := parseLastState(ask.Last.State)
	r.onceSecret = r.onceSecret.merge(last.secrets())
	c, err := r.findChange(have)
	if err != nil {
		return nil, err
	}
	ask.Refresh.Due = model.No // undo runs refreshes as a separate step
	if _, err := r.complete(c, have, ask); err != nil {
		return nil, err
	}
	if c.lost != "" {
		return keepFor("its return " + c.lost), nil
	}
	c.LastState, c.Traces = r.onceSecret.merge(last.items(), r.listItems()).String(), nil
	return &c.Change, nil
}

// compareRefreshed returns the undo step that refreshes an object after the resources that it subscribes to were rolled
// back.
func (r *resource) compareRefreshed(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	c := &change{Object: r.object}
	c.LastState = ask.Last.State
	if ask.Refresh.Due != model.Yes {
		return &c.Change, nil
	}
	have, err := r.get(ctx, model.Ask{Purpose: model.ForReading})
	if err == nil && have.isPresent() {
		r.prepare(c, ask)
	}
	return &c.Change, err
}
