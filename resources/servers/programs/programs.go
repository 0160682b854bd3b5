// Package programs implements script types: resource types backed by a script in any language. The script only reads and
// changes one object. This package does the comparison, and so provides plans, secret redaction, pruning and undo. Package
// resources calls it. Start at Runner.Build, then read compare.go.
//
// The script's argument is a verb, such as `get`, `set` or `remove`. `get` prints the object's properties as NAME=VALUE,
// and directives such as `@drift`; cmd/settle/docs/servers/type-format.md documents them. In identifiers, "program" is the script, and a
// "leftover" is an orphaned object: no longer declared, but still on the host.
package programs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/user"
)

// The properties that every script type has.
const (
	propertyName   = "name"
	propertyEnsure = "ensure"
)

// Runner runs the scripts of all script types during one run.
type Runner struct {
	Logins user.SingleKeys // lockout checks for the authorized_key type

	env     *kit.Env
	watches *watchList
	environ []string // settle's own environment
	writers sync.Map // path → []writer
	kinds   sync.Map // for undo: folderName → *kind
	aheads  sync.Map // firewall name → *ahead; see findAhead

	evaluating sync.Mutex // serializes calls of Defaults, which share one evaluator
}

// New returns a Runner for the run with the given id.
func New(env *kit.Env, environ []string, run string) *Runner {
	return &Runner{env: env, watches: findWatches(run), environ: environ}
}

// kind is a script type, with its state during one run.
type kind struct {
	*Runner
	*program.Type
	turn sync.Mutex // serializes changes: system tools often fail if their lock is taken

	declared sync.Map             // `@object` name → the present *resource that printed it
	created  sync.Map             // set of `@object` names of orphans that settle created
	all      []*resource          // every decoded resource
	needing  []*resource          // present resources that require executables
	watched  map[string]*resource // by id: present resources whose `get` may print `@lockout`
	judged   map[string]*resource // by id: present resources with a `health` verb
	decoded  map[string]*resource // by id: enabled resources, if the type has a `list` verb
	keyed    map[string]*resource // by id: enabled resources, if the type manages ssh keys
	allowing []*resource          // present firewall rules that admit connections
	ahead    ahead

	misnumbers atomic.Bool // a `get_many` call failed with errNumbering

	naming sync.Once
	folder string // see folderName
}

// Build implements program.Builder, except for the `onlyif` and `unless` guards.
func (r *Runner) Build(t *program.Type, instance func(*model.Body) program.Instance) model.Type {
	k := &kind{Runner: r, Type: t, watched: map[string]*resource{}, decoded: map[string]*resource{}, keyed: map[string]*resource{}}
	r.env.Caches.Add(k.forget)
	built := model.Type{
		Name:   t.Name,
		Decode: func(b *model.Body) model.Spec { return k.decode(b, instance(b)) },
		Remove: k.remove,
		Usage:  model.Usage{Needs: k.listPrograms, Access: k.findAccess},

		ReadLockOut: k.readLockOut,
	}
	if len(t.Identity) > 0 { // otherwise the type manages a machine-wide setting
		built.DeclareAbsent = k.declareAbsent
	}
	if t.Access.Close != nil {
		built.Close = k.closeAccount
	}
	if t.Lister != nil {
		built.List = k.list
	}
	if t.TellsHealth {
		k.judged = map[string]*resource{}
		built.ReadSigns, built.ListQuestions = k.readSigns, k.listQuestions
	}
	return built
}

// readLockOut implements model.Type.ReadLockOut: it collects the `@lockout` lines from `get`.
func (k *kind) readLockOut(ctx context.Context, reached []string) (found model.LockOut) {
	watched := k.watched
	if len(watched) == 0 && k.TellsLockOut { // an undeclared object can cause a lockout too
		watched = map[string]*resource{"": {kind: k}}
	}
	for _, id := range slices.Sorted(maps.Keys(watched)) {
		r := watched[id]
		// A failed `get` counts as no lockout.
		have, _ := r.get(ctx, model.Ask{Purpose: model.ForReading}, tellReached(reached)...)
		found.Reached = append(found.Reached, have[saysReached]...)
		if len(have[saysLockOut]) > 0 {
			found.Now = errors.New(r.join(have[saysLockOut]))
		}
		if len(have[saysLockOutLater]) > 0 {
			found.Later = errors.New(r.join(have[saysLockOutLater]))
		}
	}
	return found
}

// resource is the declared state of one object of a script type.
type resource struct {
	*kind
	program.Instance
	object    model.Object
	timeout   time.Duration
	sensitive bool
	id        string // "" for an object that is no longer declared
	selfDirs  model.SelfDirs

	failed   bool     // an attempt in this run started a change and failed
	wasSet   bool     // `set` or `remove` was called
	objects  []string // the `@object` lines from `get`
	hasFound bool     // `get` printed `@found`
	foreign  []string // `@object` names that existed before settle created the rest
	spared   []string // `@object` names that pruning keeps: foreign or still declared
	isOfUndo bool     // decoded from an undo record

	onceSecret  lastState // properties that contained a secret after the last run
	storedItems lastState // the items of lists in the last apply; see listItems

	keys keyState

	formerSecrets *secret.Redactor // for undo and pruning: secrets unknown to the run's redactor
}

func (k *kind) decode(b *model.Body, in program.Instance) model.Spec {
	r := &resource{kind: k, Instance: in, id: b.Ref.String(), timeout: b.Duration("timeout"), sensitive: b.Bool("sensitive")}
	r.Values, r.selfDirs = slices.Clone(in.Values), b.Origin.SelfDirs
	for i, e := range r.Values {
		p := findProperty(k.Properties, e.Key)
		if truth, ok := value.Truth(e.Value); ok && p.Type == value.Bool { // normalize spellings such as yes or True
			r.Values[i].Value = truth
		}
		if k.MapLines {
			checkLines(b, e.Key, e.Value)
		}
	}
	b.Secrets = append(b.Secrets, r.listSecretValues()...)
	r.object = r.identify()
	r.claim(b)
	r.decodeFiles(b)
	r.decodeKeys(b)
	k.register(r, b.Off)
	if k.Undo && k.Refresh && !r.Absent {
		b.Undo.Refresh = &model.UndoTarget{
			Object: r.object, Part: model.PartRefresh, Reverser: Reverser, Detail: r.encode(""),
		}
	}
	return r.makeSpec()
}

// register adds r to the lists through which the type finds its other resources.
func (k *kind) register(r *resource, isOff bool) {
	k.all = append(k.all, r)
	isPresent := !r.Absent && !isOff
	if k.TellsLockOut && isPresent {
		k.watched[r.id] = r
	}
	if isPresent && r.isAllowingRule() {
		k.allowing = append(k.allowing, r)
	}
	if k.TellsHealth && isPresent {
		k.judged[r.id] = r
	}
	if k.Lister != nil && !isOff {
		k.decoded[r.id] = r
	}
}

func (r *resource) drive(compare func(context.Context, model.Ask) (*kit.Change, error)) *kit.Driver {
	about := model.About{Journaled: true, KeepsState: true, Process: model.ProcessTraits{User: otherUser(r.RunAs)}}
	about.Stays, about.Paths = r.id == "" && !r.Prune, r.Owns
	about.IsLoginKey = r.Keys == program.LoginKeys
	if r.Dir != "" {
		about.Files.Inputs = append([]string{r.Dir + "/"}, r.Shared...)
	}
	r.addFiles(&about)
	return &kit.Driver{Facts: about, Sensitive: r.sensitive, Turn: &r.turn, Compare: r.guardKeys(compare)}
}

// claim registers the object and the paths that the resource manages, and the user that it needs. It claims only the
// content of a path, so that a `file` resource can still manage the owner and mode.
func (r *resource) claim(b *model.Body) {
	property := ""
	if len(r.Identity) > 0 && r.Identity[0] != propertyName {
		property = r.Identity[0]
	}
	if r.Absent {
		b.Removes(property, r.object)
	} else {
		b.Owns(property, r.object, model.Whole)
	}
	if r.Access.Revoke != "" {
		b.Owns(property, r.grantsObject(), model.Whole)
	}
	for _, name := range r.Owns {
		b.Owns(property, model.PathObject(name), model.PartContent)
		if !r.Absent {
			b.Needs(model.PathObject(path.Dir(name)))
			b.Provides(model.PathObject(name))
			b.Makes = append(b.Makes, name)
		}
	}
	if r.RunAs != "" && r.Keys == "" { // not for ssh keys: root may have to wait for another admin's keys
		b.Needs(model.UserObject(r.RunAs))
	}
	r.need(b)
	r.needAccounts(b)
}

// identify returns the object named by the identity properties, such as "mysql_user shop host=localhost".
func (r *resource) identify() model.Object {
	if r.Keys != "" {
		return model.Object{Kind: program.KindOf(r.Type.Name), Name: r.nameKeys()}
	}
	var words []string
	for _, property := range r.Identity {
		v, ok := r.valueOf(property)
		word := toText(v)
		if word == "" || len(r.Identity) > 1 && strings.ContainsAny(word, ` ="`) || strings.Contains(word, "\n") {
			word = strconv.Quote(word)
		}
		switch {
		case !ok:
		case property == r.Identity[0]:
			words = append(words, word)
		default:
			words = append(words, property+"="+word)
		}
	}
	return model.Object{Kind: program.KindOf(r.Type.Name), Name: cmp.Or(strings.Join(words, " "), "of this machine")}
}

// valueOf returns the declared value of a property, including `name`.
func (r *resource) valueOf(property string) (any, bool) {
	if property == propertyName {
		return r.Name, true
	}
	return r.Values.At(property)
}

// listProperties returns the properties that `get` may print, including `name`.
func (k *kind) listProperties() []program.Property {
	name := program.Property{Name: propertyName, Type: value.String, Uncompared: len(k.Identity) > 0}
	return slices.Concat([]program.Property{name}, k.Properties)
}

// isCompared reports whether the declared value of p is compared with the machine.
func (k *kind) isCompared(p program.Property) bool {
	return !p.Uncompared && !slices.Contains(k.Identity, p.Name)
}

// toText formats a scalar as a string, and any other value as JSON.
func toText(v any) string {
	if v == nil {
		return ""
	}
	if text, ok := value.Text(v); ok {
		return text
	}
	return value.JSON(v)
}

// fault wraps an error caused by a bug in the script with the script's path and verb.
func (k *kind) fault(verb string, err error) error {
	return fmt.Errorf("%s %s: %w", path.Join(cmp.Or(k.Dir, k.Name), k.File), verb, err)
}
