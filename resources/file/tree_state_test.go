//go:build unix

package file_test

import (
	"context"
	"os"
	"testing"

	"github.com/settle-cm/settle/model"
)

// pollingContext calls poll whenever Run checks for an interrupt, which it does before each entry of a tree.
type pollingContext struct {
	context.Context
	poll func()
}

func (c pollingContext) Err() error {
	c.poll()
	return c.Context.Err()
}

func TestNextRunNoticesAnEditDuringTheCopyOfATree(t *testing.T) {
	for name, c := range map[string]struct{ during, after, want string }{
		"source": {during: "tree/a=edit", want: "a: content differs"},
		"copy":   {during: "copy/a=edit", want: "a: content differs"}, // the last state must not cover the edit
		"later":  {after: "copy/a=edit", want: "a: content (changed outside)"},
		"none":   {want: "as declared"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayground(t, "tree/a=same tree/b->a tree/c").withKey() // the symlink ends the batch of a
			r := &p.load("- file: [{DIR/copy: {source: tree, recurse: true}}]").Resources[0]
			ctx := pollingContext{t.Context(), func() {
				if _, err := os.Lstat(p.path("copy/a")); err == nil {
					p.add(c.during)
					c.during = ""
				}
			}}
			effect, err := r.Spec.Run(ctx, model.Stage{RemembersState: true})
			if err != nil || c.during != "" {
				t.Fatalf("Run returned %v, and %q is not edited", err, c.during)
			}
			p.add(c.after)
			d, err := r.Check(t.Context(), model.Ask{Last: model.LastRun{State: effect.LastState}})
			if err != nil || d.Reason != c.want {
				t.Errorf("got %q and %v, want %q", d.Reason, err, c.want)
			}
		})
	}
}
