package eval

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

var callOfFiles = model.Pattern(`^\$\{(?s:.*[^\w.])?files\(`)

// EvaluateItems evaluates a `for_each`, which may call files(). In every edition, ${files(…)} is an expression even if it
// uses no variable, because a plain string is never a valid `for_each`.
func (e *Env) EvaluateItems(f Frame, n *yaml.Node) (any, Found, bool) {
	var x *value.Expr
	if text := strings.TrimSpace(parse.Target(n).Value); strings.Contains(text, "files(") && callOfFiles().MatchString(text) && !e.ccm && !f.File.IsJinja {
		x = value.ScanWhole(text, model.ReadsOutputs.In(e.edition))
	}
	if x == nil {
		return e.Evaluate(f, n)
	}
	var found Found
	f.listsFiles = true
	e.matcher().patterns = nil
	v, ok := e.compute(f, n, x, &found)
	if ok {
		e.addFileLoop(f, n, x, e.matcher().patterns, v)
	}
	ok = ok && e.put(f, n, value.Part{Text: x.Text, Expr: x}, v, &found)
	return v, e.finish(f, found), ok
}

// matchFiles returns the implementation of files() for the frame's directory.
func (e *Env) matchFiles(f Frame) func(string, bool) ([]string, *model.Advice) {
	return func(pattern string, mayBeEmpty bool) ([]string, *model.Advice) {
		return e.matcher().Match(f.Dir, pattern, mayBeEmpty)
	}
}

func (e *Env) matcher() *globMatcher {
	if e.matched == nil {
		e.matched = &globMatcher{List: e.files.List}
	}
	return e.matched
}

// MatchedFiles returns the absolute paths of all files matched by files() and the fileglob lookup.
func (e *Env) MatchedFiles() []string {
	if e.matched == nil {
		return nil
	}
	return e.matched.Matched
}
