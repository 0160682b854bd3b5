package undo

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/portable"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/replace"
)

// In a state that travels, the log has no file content and no secret. These parts of a snapshot go to a second log in
// the private directory, which only this machine has. A command stays in the first log too, with references to the
// variables that supply its secrets, so that a later CI job can roll it back.

// privatePart is one JSON line of the private log. The format is stable: keys may only be added.
type privatePart struct {
	Key     string        `json:"key"` // item.Private
	Name    []byte        `json:"name,omitempty"`
	Detail  string        `json:"detail,omitempty"`
	State   []byte        `json:"state,omitempty"`
	Grants  []model.Grant `json:"grants,omitempty"`
	Secrets []string      `json:"secrets,omitempty"` // entry.Secrets
}

// locatePrivate returns the directory with the private log and file copies of the record with this name or path.
func locatePrivate(record string) string {
	_, run, _ := strings.Cut(strings.TrimSuffix(filepath.Base(record), openSuffix), "_")
	if run == "" { // a stray file must not stand for the directory of all records
		run = "unnamed"
	}
	return journal.LocatePrivateUndo(run)
}

// locateCopies returns the directory for the files of an item's snapshot.
func (r *Record) locateCopies(it *item) string {
	if it.Private != "" && it.Kind == model.ObjectPath {
		return locatePrivate(r.log.dir)
	}
	return r.log.dir
}

// makePrivate marks the next item of e as private.
func (c *Recorder) makePrivate(e *entry, it *item) error {
	it.Private = fmt.Sprint(c.Run, "/", len(c.record.items)+len(e.Items))
	return journal.MakePrivate(locatePrivate(c.record.log.dir))
}

// describe takes the snapshot of the next item of e, and decides whether the item is private.
func (c *Recorder) describe(ctx context.Context, e *entry, it *item) (err error) {
	if c.Portable != nil && it.hasFileContent() {
		if err := c.makePrivate(e, it); err != nil {
			return err
		}
	}
	it.Former, err = c.Reversers()[it.Reverser].Describe(ctx, it.UndoTarget, c.record.locateCopies(it))
	if err != nil || c.Portable == nil || it.Private != "" {
		return err
	}
	if it.hasSecretName(c.Portable()) || it.containsSecret(c.Portable()) {
		return c.makePrivate(e, it)
	}
	return nil
}

// hasFileContent reports whether the item's snapshot will contain the content of a file.
func (it *item) hasFileContent() bool {
	if it.Kind != model.ObjectPath || it.Part == model.PartAttributes {
		return false
	}
	info, err := os.Lstat(it.Name)
	return err == nil && info.Mode().IsRegular()
}

// hasSecretName reports whether the object's name, such as its path, has a secret. If the resource's id has a secret
// too, hiding the name gains nothing, because the whole state refers to that id.
func (it *item) hasSecretName(secrets *portable.Secrets) bool {
	return secrets.AreIn(it.Name) && !secrets.AreIn(it.ID)
}

// containsSecret reports whether the snapshot of anything but a regular file has a secret.
func (it *item) containsSecret(secrets *portable.Secrets) bool {
	switch {
	case it.Kind == model.ObjectCommand:
		return it.HasSecret || secrets.NeedsReferences(it.Detail)
	case it.Kind == model.ObjectPath && it.Former.IsAbsent:
		return false
	case it.Kind == model.ObjectUser && !it.Former.IsAbsent: // the hash of the password
		return true
	}
	return it.HasSecret || secrets.AreIn(it.Detail) || secrets.AreIn(string(it.Former.State))
}

// addSplit is like Record.add with a sync, but writes the private parts of e to the private log.
func (c *Recorder) addSplit(e *entry) error {
	public := *e
	public.Items = slices.Clone(e.Items)
	var lines []byte
	for i, it := range e.Items {
		if it.Private == "" {
			continue
		}
		part := privatePart{it.Private, []byte(it.Name), it.Detail, it.Former.State, it.Former.Grants, e.Secrets}
		line, _ := json.Marshal(part)                // cannot fail for this type
		lines = append(append(lines, '\n'), line...) // a kill may have truncated the previous line
		public.Items[i] = it.withoutPrivatePart(c.Portable())
	}
	public.Secrets, public.OmitsSecrets = nil, e.OmitsSecrets || slices.ContainsFunc(e.Secrets, c.hasSecret)
	if err := appendPrivate(locatePrivate(c.record.log.dir), lines); err != nil {
		return fmt.Errorf("write the record for undo in %s: %w", journal.LocatePrivate(), model.WithoutPath(err))
	}
	if err := c.record.write(&public, true); err != nil {
		return err
	}
	c.record.replay(e)
	return nil
}

// withoutPrivatePart returns the item as the state stores it.
func (it *item) withoutPrivatePart(secrets *portable.Secrets) *item {
	public := *it
	public.Former.State, public.Former.Grants = nil, nil
	if it.hasSecretName(secrets) {
		public.Name, public.RawName = hidden, nil
	}
	switch {
	case it.Kind == model.ObjectPath: // Detail is a mark such as "removed"
	case it.Kind == model.ObjectCommand && !it.HasSecret:
		public.Detail, public.Variables = secrets.ReferInCommand(it.Detail)
	default:
		public.Detail = ""
	}
	return &public
}

func appendPrivate(dir string, lines []byte) error {
	path := filepath.Join(dir, "log")
	isNew := !files.Exists(path)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.Write(lines); err != nil {
		return err
	}
	if err := files.SyncData(file); err != nil || !isNew {
		return err
	}
	return replace.SyncDir(dir)
}

func isPrivate(it *item) bool { return it.Private != "" }

// addPrivatePart completes a private item that was read from the state.
func (r *Record) addPrivatePart(it *item, parts map[string]privatePart) {
	switch part, isThere := parts[it.Private]; {
	case isThere:
		it.Name = cmp.Or(string(part.Name), it.Name)
		it.Detail, it.Former.State, it.Former.Grants = part.Detail, part.State, part.Grants
		r.Secrets = append(r.Secrets, part.Secrets...)
	case it.Name == hidden:
		it.unavailable = "its name or path has a secret that is only on the machine that made the change"
	case it.Variables != nil:
		r.resolveVariables(it)
	case it.Kind == model.ObjectPath:
		it.unavailable = "its previous content is only on the machine that made the change"
	default:
		it.unavailable = "its undo has a secret that is only on the machine that made the change"
	}
}

func readPrivateParts(dir string) map[string]privatePart {
	parts := map[string]privatePart{}
	if journal.CheckPrivate() != nil {
		return parts
	}
	text, _ := os.ReadFile(filepath.Join(dir, "log")) // another machine has written it, or it has expired
	for line := range bytes.Lines(text) {
		var part privatePart
		if json.Unmarshal(line, &part) == nil {
			parts[part.Key] = part
		}
	}
	return parts
}

func (r *Record) resolveVariables(it *item) {
	detail, values, missing := portable.ResolveCommand(it.Detail, it.Variables)
	it.Detail, r.Secrets = detail, append(r.Secrets, values...)
	if missing != "" {
		it.unavailable = "its undo needs the variable " + missing
	}
}

// markUnavailable makes each change irreversible whose snapshot this machine lacks, unless the object is as it was
// before the change. It is not called when a record is read, because the record would then count as useless, and be
// skipped or deleted.
func (r *Record) markUnavailable(ctx context.Context, reversers map[string]model.Reverser) {
	for _, it := range r.items {
		if it.unavailable == "" || !it.canRestore() {
			continue
		}
		if it.Kind == model.ObjectPath && it.Name != hidden {
			sum, err := it.readSum(ctx, reversers)
			it.isRestored = err == nil && sum == it.Former.Sum
		}
		if !it.isRestored {
			it.Former.Lasting = it.unavailable
		}
	}
}

// FindUnavailable returns a change that order would roll back if this machine had its snapshot, or nil.
func (r *Record) FindUnavailable(ctx context.Context, order Order, reversers map[string]model.Reverser) *model.Stayed {
	r.markUnavailable(ctx, reversers)
	isRefreshed := map[string]bool{}
	for _, s := range r.listSteps() {
		if s.HasUndoFalse || !order.includes(s) {
			continue
		}
		for _, n := range s.Items {
			if it := r.items[n]; it.unavailable != "" && it.Former.Lasting == it.unavailable {
				return &model.Stayed{ID: it.ID, Reason: it.unavailable}
			}
		}
		for _, id := range s.Subscribers {
			isRefreshed[id] = isRefreshed[id] || r.hasWorkOf(s)
		}
	}
	for _, it := range r.items {
		if it.unavailable != "" && it.isRefresh() && isRefreshed[it.ID] {
			return &model.Stayed{ID: it.ID, Reason: it.unavailable}
		}
	}
	return nil
}
