// Package ccmeval evaluates the data, the expressions and the conditions of a CCM manifest.
package ccmeval

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/ccm"
	"github.com/settle-cm/settle/model/value"
)

// Root is the root of an expression in CCM's language. Its path is one step, the code between the braces.
const Root = "ccm"

// Evaluator holds the data of one CCM manifest.
type Evaluator struct {
	Loader  Loader
	Sink    *entry.Sink
	Environ *outside.Environ
	Facts   *outside.Facts

	world   ccm.World
	given   map[string]any // data from outside
	results map[scopedCode]evaluation
}

// Loader does the work that a CCM manifest shares with settle's own manifests.
// A method that returns false or nil has reported why.
type Loader interface {
	AdmitText(pos model.Pos, text string) bool
	GatherFacts(f Place, n *yaml.Node) bool
	IsUnknown() bool                                         // the facts and the environment are those of another machine
	Lookup(f Place, n *yaml.Node, x *value.Expr) (any, bool) // an expression in settle's language
	ReadHierarchy(file *parse.File) *Hierarchy
	CheckLevelName(f Place, n *yaml.Node, name string) bool
}

// Hierarchy is the order of the levels of a file.
type Hierarchy struct {
	Order  []*yaml.Node
	IsDeep bool // all levels are merged; otherwise the first level counts
}

// Scope holds the data of a file that a resource of type apply loads.
type Scope struct{ data map[string]any }

// Place is where a value stands.
type Place struct {
	File  *parse.File
	Scope *Scope // nil for the manifest itself
	entry.Subject
}

func newPlace(file *parse.File, key string) Place {
	return Place{File: file, Subject: entry.Subject{Property: key}}
}

type scopedCode struct {
	scope *Scope
	code  string
}

// evaluation is the result of an expression.
type evaluation struct {
	ccm.Result
	err error
}

func (e *Evaluator) refuse(f Place, n *yaml.Node, message, suggestion string) {
	e.Sink.Refuse(f.Problem(f.File.Pos(n), message, suggestion))
}

func (e *Evaluator) reader(f Place) shape.Reader {
	return shape.Reader{File: f.File, Subject: f.Subject, Sink: e.Sink}
}
