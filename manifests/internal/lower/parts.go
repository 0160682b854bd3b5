package lower

import (
	"context"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Options are the options of the stages, and the types that are folders.
type Options struct {
	decode.Options
	Folders []*folders.Folder // each after those that it uses
	// Guards decodes onlyif and unless of an instance. It may be nil.
	Guards func(*model.Body) func(context.Context, model.Ask) (model.Decision, error)
}

// use is one declaration of an instance.
type use struct {
	*decode.Declaration
	id       string
	folder   *folders.Folder
	in       *instance // that declares it; nil for the manifest
	instance *instance // that it declares; nil when it gives way to another declaration
	scope    *eval.Scope
	given    map[string]given
	guard    *guard // nil without onlyif and unless

	declared model.Digest // of the common properties, such as require; zero unless the manifest declares the instance

	notices []model.Value // the names of handlers that its notify had
}

// given is a variable as the declaration of an instance gives it.
type given struct {
	by *use
	decode.Variable
}

func (g given) pos() model.Pos { return g.by.Frame.File.Pos(g.Node) }

// instance is an instance of a type. Its first declaration has the values of all.
type instance struct {
	*use
	uses    []*use
	parts   []part
	local   map[model.Ref]string // the ids of its parts, by their names and aliases inside
	members []*resource          // also those of the instances within it
	program *resource            // nil without one
	role    *model.RoleInstance  // nil unless it is the role of a resource

	digest model.Digest // see digestInstance; zero until it is needed

	exact map[string]list       // as in resource
	added map[string][]addition // as in resource
	ways  [][]*use              // that lead to its declarations; nil without added
	place []int                 // the least key that locate gives its declarations; nil until it is needed

	declared map[model.Ref]bool // of a type with Jinja: the names in its file, also of the resources that are off

	isAbsent          bool
	hasSensitiveCheck bool // its type has one, or that of an instance within it
	after, before     []string
}

// part is an entry of a manifest or of an instance: either a resource or an instance.
type part struct {
	resource *resource
	use      *use
}

// resource is the declaration of an ordinary resource.
type resource struct {
	*decode.Declaration
	in        *instance // nil for the manifest
	isPrivate bool      // its name begins with the id of that instance

	into      *resource   // that it was merged into; nil for none
	last      *resource   // the last one that was merged into it; nil for none
	isDropped bool        // it is off, and gives way to another one of its name
	ways      [][]*use    // for each time that it is declared, the instances that lead there
	instances []*instance // of all ways
	index     int         // in the entries; -1 before it is added

	hasUndecided bool // an unread fact decides one of the merged declarations

	setBy map[string]*resource  // the merged declarations that have given it a property, by name
	exact map[string]list       // the lists that a declaration has made the whole list, by property
	added map[string][]addition // the lists that add, of each merged declaration, by property
}

// isShared reports whether the resource is declared in several places.
func (r *resource) isShared() bool { return len(r.ways) > 1 }

// origin is a file together with the values that hold in it.
type origin struct {
	file  *parse.File
	scope *eval.Scope
}

// lowering is the state of one manifest.
type lowering struct {
	Options
	env    *eval.Env
	sink   *entry.Sink
	stages decode.Stages

	includes  map[origin][]model.Pos // as in decode.Section
	byName    map[string]*folders.Folder
	uses      map[string][]*use    // by type
	instances map[string]*instance // by the ids and aliases of their declarations
	all       []*instance
	resources []*resource              // in the order of the manifest
	renamed   map[string]string        // the ids of merged declarations, with that of their resource
	taskIDs   map[model.Ref]bool       // that tasks have got so far
	constant  map[*yaml.Node]*resource // the resources that are the same in all instances of their type, by their names

	own       []ownDeclaration
	variables model.Digest // of the manifest's variables; zero until it is needed
}

func (p part) declaration() *decode.Declaration {
	if p.use != nil {
		return p.use.Declaration
	}
	return p.resource.Declaration
}

func (l *lowering) refuse(pos model.Pos, id, property, message, suggestion string) {
	l.sink.Refuse(entry.Subject{ID: id, Property: property}.Problem(pos, message, suggestion))
}

const (
	suggestSameValue = "give it the same value in both places"
	suggestAgreement = suggestSameValue + ", or set it in one of them"
)
