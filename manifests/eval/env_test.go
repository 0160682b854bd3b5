package eval_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/loadtest"
)

// row is a manifest that may have a string under the key `text`, and the result of evaluating that string.
type row struct {
	name string
	loadtest.Project
	loadtest.Diagnostics
	want string // compared only if the row has no Problems
}

// evaluate declares the variables of each row, and reads its `text` like the property of a resource.
func evaluate(t *testing.T, shared loadtest.Files, rows []row) {
	t.Helper()
	for _, tt := range rows {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			file, env, sink := tt.Open(shared)
			got := readText(file, env, sink)
			tt.Compare(t, sink.Problems().Sort(), sink.Warnings().Sort())
			if tt.Problems == nil && got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// readText returns the value under `text`, or "" without that key.
func readText(file *parse.File, env *eval.Env, sink *entry.Sink) string {
	n := parse.Lookup(file.Root, "text")
	if n == nil {
		return ""
	}
	frame := eval.Frame{File: file, Dir: loadtest.Dir, Ref: &model.Ref{Type: "file", Name: "/a"}, Property: "text"}
	v, found, _ := env.Read(frame, &model.Property{Name: "text", Kind: model.Text}, n, n)
	for _, p := range found.Missing { // Read leaves these to its caller, because a resource may be off
		sink.Refuse(p)
	}
	return v.Text
}
