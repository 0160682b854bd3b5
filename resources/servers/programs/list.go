package programs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/providers/proc"
)

// listBytes limits the output of the `list` verb.
const listBytes = 16 << 20

// list implements model.Type.List: it returns the existing objects that the `list` verb prints.
func (k *kind) list(ctx context.Context, ask model.ListAsk) (model.Listing, error) {
	output, err := k.callList(ctx, ask)
	if err != nil {
		return model.Listing{}, err
	}
	l := listing{kind: k}
	if k.Defaults != nil {
		k.evaluating.Lock()
		l.inherited = k.Defaults()
		k.evaluating.Unlock()
	}
	for i, line := range bytes.Split(output, []byte("\n")) {
		err := l.addLine(line)
		if err != nil {
			return model.Listing{}, k.fault(verbList, fmt.Errorf("line %d: %w", i+1, err))
		}
	}
	l.markDeclared(ctx)
	return l.found, nil
}

// callList returns the output of `list`, or nil if the `run_as` user or a required executable is missing.
func (k *kind) callList(ctx context.Context, ask model.ListAsk) ([]byte, error) {
	r := &resource{kind: k, RunAs: k.Lister.RunAs}
	for _, name := range k.Lister.Programs {
		r.Needs = append(r.Needs, model.Object{Kind: model.ObjectProgram, Name: name})
	}
	_, missing := r.findPrograms()
	if missing != nil {
		return nil, nil
	}
	cmd, err := r.command(verbList, nil)
	if errors.As(err, &model.UnreadyError{}) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	dirs := slices.DeleteFunc(slices.Clone(ask.Dirs), func(dir string) bool { return strings.Contains(dir, "\n") })
	cmd.Env = append(cmd.Env, "SETTLE_SINCE="+strconv.FormatInt(max(0, ask.Since.Unix()), 10), "SETTLE_DIRS="+strings.Join(dirs, "\n"))
	cmd.Reply, cmd.Timeout = listBytes, getTimeout
	exit, err := proc.Run(ctx, cmd)
	return exit.Reply, r.explainExit(verbList, exit, err)
}

// listing accumulates the parsed output of one `list` call.
type listing struct {
	*kind
	inherited value.Map // the manifest's `defaults` for the type
	found     model.Listing
	aliases   [][]string // parallel to found.Objects
}

// markDeclared marks the listed objects that the manifest already declares. It runs `get` only if an unmatched object has
// aliases.
func (l *listing) markDeclared(ctx context.Context) {
	declared, listed := map[string]bool{}, map[string]bool{}
	for _, r := range l.decoded {
		declared[r.object.Name] = true
	}
	if !l.mark(declared) {
		return
	}
	for _, o := range l.found.Objects {
		listed[o.Object.Name] = true
	}
	for _, r := range l.decoded {
		if listed[r.object.Name] {
			continue
		}
		have, _ := r.get(ctx, model.Ask{Purpose: model.ForReading}) // on error nothing is marked; a plan reports it
		for _, object := range have[saysObject] {
			declared[object] = true
		}
	}
	l.mark(declared)
}

// mark sets IsDeclared on each object, and reports whether an undeclared object with aliases remains.
func (l *listing) mark(declared map[string]bool) (isLeft bool) {
	for i, aliases := range l.aliases {
		o := &l.found.Objects[i]
		o.IsDeclared = declared[o.Object.Name] || slices.ContainsFunc(aliases, func(alias string) bool { return declared[alias] })
		isLeft = isLeft || !o.IsDeclared && len(aliases) > 0
	}
	return isLeft
}
