// Package ccmeval evaluates the data, expressions and conditions of manifests written for CCM, another configuration tool
// whose format settle can load. Package eval calls it. Start at Evaluator.ReadData and Evaluator.Lookup.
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

// Root is the value.Expr.Root of an expression in CCM's language. The expression's Path has one element, the code between
// the braces.
const Root = "ccm"

// Evaluator holds the data of one CCM manifest.
type Evaluator struct {
	Loader  Loader
	Sink    *entry.Sink
	Environ *outside.Environ
	Facts   *outside.Facts

	world   ccm.World
	given   map[string]any // data supplied by the user, such as with --var
	results map[scopedCode]evaluation
}

// Loader provides the loading steps that CCM manifests share with settle's own. A method that returns false or nil has
// already reported the error.
type Loader interface {
	AdmitText(pos model.Pos, text string) bool
	GatherFacts(f Place, n *yaml.Node) bool
	IsUnknown() bool                                         // the manifest is for another host, whose facts and environment are unknown
	Lookup(f Place, n *yaml.Node, x *value.Expr) (any, bool) // evaluates an expression in settle's language
	ReadHierarchy(file *parse.File) *Hierarchy
	CheckLevelName(f Place, n *yaml.Node, name string) bool
}

// Hierarchy is a file's ordered list of override levels, as in Puppet's Hiera.
type Hierarchy struct {
	Order  []*yaml.Node
	IsDeep bool // merge all levels, instead of using only the first match
}

// Scope holds the data of a file that an `apply` resource includes.
type Scope struct{ data map[string]any }

// Place is the file, scope and property in which a value appears.
type Place struct {
	File  *parse.File
	Scope *Scope // nil for the manifest itself
	entry.Subject
}

func newPlace(file *parse.File, key string) Place {
	return Place{File: file, Property: key}
}

type scopedCode struct {
	scope *Scope
	code  string
}

// evaluation is the cached result of an expression.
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
