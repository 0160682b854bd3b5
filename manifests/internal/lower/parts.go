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

// Options extends decode.Options with the folder-defined types.
type Options struct {
	decode.Options
	Folders []*folders.Folder // each type after the types it uses
	// Guards decodes an instance's `onlyif` and `unless`. It may be nil.
	Guards func(*model.Body) func(context.Context, model.Ask) (model.Decision, error)

	Assume func(id, text string) // receives the usual value of a fact
}

// use is one declaration of an instance of a role or script type.
type use struct {
	*decode.Declaration
	id       string
	folder   *folders.Folder
	in       *instance // the enclosing instance; nil for the manifest
	instance *instance // the declared instance; nil if this declaration was dropped
	scope    *eval.Scope
	given    map[string]given
	guard    *model.InstanceGuard // nil without `onlyif` and `unless`

	declared model.Digest // digest of common properties such as `require`; zero inside a role

	notices []model.Value // handler names removed from its `notify`
}

// given is a property value that a declaration passes to an instance.
type given struct {
	by *use
	decode.Variable
}

func (g given) pos() model.Pos { return g.by.Frame.File.Pos(g.Node) }

// instance is an instance of a role or script type. The embedded use is its first declaration, into which the others are
// merged.
type instance struct {
	*use
	uses    []*use
	parts   []part
	local   map[model.Ref]string // maps names and aliases inside the instance to manifest-wide ids
	members []*resource          // its resources, including those of nested instances
	program *resource            // the resource that runs the type's script, or nil
	role    *model.RoleInstance  // set by findRole if reports group resources under this instance

	exact map[string]list       // see resource.exact
	added map[string][]addition // see resource.added
	ways  [][]*use              // the instance chains that lead to its declarations; nil if added is nil
	place []int                 // cached sort key of its earliest declaration; see locate

	declared map[model.Ref]bool // in a Jinja type, the names of all tasks, including disabled ones

	isAbsent          bool
	hasSensitiveCheck bool // it or a nested instance has a health check with `sensitive`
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
	in        *instance // the enclosing instance; nil for the manifest
	isPrivate bool      // its name is prefixed with the enclosing instance's id

	into      *resource   // the resource that it was merged into, or nil
	last      *resource   // the last declaration merged into it; itself or nil if none
	isDropped bool        // it is disabled, and another declaration has its name
	ways      [][]*use    // for each of its declarations, the chain of enclosing instances
	instances []*instance // all instances in ways
	index     int         // index in Entries.Resources; -1 until it is added

	writtenAlias string // in a CCM manifest, its alias before appliedNames.name renamed it

	hasUndecided bool // a merged declaration's condition depends on an unread fact

	setBy map[string]*resource  // for each property set by a merge, the declaration that set it
	exact map[string]list       // by property, the list that allows no other items (`exact_if`)
	added map[string][]addition // by property, the list items that each merged declaration adds
}

// isShared reports whether the resource is declared in several places.
func (r *resource) isShared() bool { return len(r.ways) > 1 }

// origin is a file together with its variable scope.
type origin struct {
	file  *parse.File
	scope *eval.Scope
}

// lowering is the state for expanding the instances of one manifest.
type lowering struct {
	Options
	env    *eval.Env
	sink   *entry.Sink
	stages decode.Stages

	includes  map[origin][]model.Pos // see decode.Section.Includes
	byName    map[string]*folders.Folder
	uses      map[string][]*use    // by type name
	instances map[string]*instance // keyed by id and by alias
	all       []*instance
	resources []*resource              // in manifest order
	renamed   map[string]string        // maps a merged declaration's id to its resource's id
	taskIDs   map[model.Ref]bool       // the ids assigned to tasks so far
	constant  map[*yaml.Node]*resource // resources that are identical in all instances, by name node

	ownDigests []model.Digest // of the resources that the manifest itself declares, before merging
	variables  model.Digest   // cached digest of the manifest's variables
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
