// Package programs makes a resource type of a program in any language. The program reads one
// object and changes it. This package compares, so that each such type has a plan, causes,
// saved plans, hidden secrets and pruning.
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
	"github.com/settle-cm/settle/resources/internal/user"
)

// The properties that every such type has.
const (
	propertyName   = "name"
	propertyEnsure = "ensure"
)

// Runner runs the programs of all types for one run.
type Runner struct {
	Logins user.SingleKeys // for authorized_key

	env     *kit.Env
	environ []string // settle's own
	writers sync.Map // by path: []writer
	kinds   sync.Map // for undo: each *kind by the name of its copy

	evaluating sync.Mutex // types list at the same time, and their Defaults share one evaluator
}

// New returns the runner of a run.
func New(env *kit.Env, environ []string) *Runner { return &Runner{env: env, environ: environ} }

// kind is one type in a run.
type kind struct {
	*Runner
	*program.Type
	turn sync.Mutex // the system's programs often lock, and fail instead of waiting

	declared sync.Map             // by each @object of a present resource: that *resource
	created  sync.Map             // has each @object of the leftovers that settle has created
	needing  []*resource          // the declared resources that need programs
	watched  map[string]*resource // by id: the declared resources whose get may print @lockout
	judged   map[string]*resource // by id: the declared resources whose program answers for their health
	decoded  map[string]*resource // by id: the declared resources of a type that lists
	keyed    map[string]*resource // by id: the declared resources of a type with ssh keys
	ahead    ahead

	misnumbers atomic.Bool // a call of get_many has ended with errNumbering

	naming sync.Once
	folder string // see folderName
}

// Build is a program.Builder, without the guards.
func (r *Runner) Build(t *program.Type, instance func(*model.Body) program.Instance) model.Type {
	k := &kind{Runner: r, Type: t, watched: map[string]*resource{}, decoded: map[string]*resource{}, keyed: map[string]*resource{}}
	built := model.Type{
		Name:   t.Name,
		Decode: func(b *model.Body) model.Spec { return k.decode(b, instance(b)) },
		Remove: k.remove,
		Usage:  model.Usage{Needs: k.listPrograms},

		ReadLockOut: k.readLockOut,
	}
	if len(t.Identity) > 0 { // else its one object is a setting of the machine
		built.DeclareAbsent = k.declareAbsent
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

// readLockOut is model.Type.ReadLockOut.
func (k *kind) readLockOut(ctx context.Context, reached []string) (found model.LockOut) {
	watched := k.watched
	if len(watched) == 0 && k.TellsLockOut { // the object may be there all the same
		watched = map[string]*resource{"": {kind: k}}
	}
	for _, id := range slices.Sorted(maps.Keys(watched)) {
		r := watched[id]
		have, _ := r.get(ctx, model.Ask{IsSecondLook: true, Reached: reached}) // without an answer, nothing is known to be wrong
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

// resource is one object as declared.
type resource struct {
	*kind
	program.Instance
	object    model.Object
	timeout   time.Duration
	sensitive bool
	id        string // "" for an object that has left the manifest

	failed     bool     // an attempt of this run has begun to set it, and did not finish
	wasSet     bool     // its program has been called to change it
	objects    []string // its @object
	hasFound   bool     // its program has printed @found
	foreign    []string // those of its @object that were there before settle created the others
	spared     []string // in pruning: the foreign ones, and those that declared resources have too
	isOfUndo   bool     // it comes from the record of an undo
	onceSecret []string // properties whose value had a secret after the last run

	keys keyState

	formerSecrets *secret.Redactor // in an undo or a removal: the values of secret properties that the run has not declared
}

func (k *kind) decode(b *model.Body, in program.Instance) model.Spec {
	r := &resource{kind: k, Instance: in, id: b.Ref.String(), timeout: b.Duration("timeout"), sensitive: b.Bool("sensitive")}
	r.Values = slices.Clone(in.Values)
	for i, e := range r.Values {
		p := findProperty(k.Properties, e.Key)
		if truth, ok := value.Truth(e.Value); ok && p.Type == value.Bool { // it may be written yes or True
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
	isPresent := !r.Absent && !b.Off
	if k.TellsLockOut && isPresent {
		k.watched[r.id] = r
	}
	if k.TellsHealth && isPresent {
		k.judged[r.id] = r
	}
	if k.Lister != nil && !b.Off {
		k.decoded[r.id] = r
	}
	if k.Undo && k.Refresh && !r.Absent {
		b.Footprint.Refresh = &model.Subject{Object: r.object, Part: model.PartRefresh, Reverser: Reverser, Detail: r.encode("")}
	}
	return r.makeSpec()
}

func (r *resource) drive(compare func(context.Context, model.Ask) (*kit.Change, error)) *kit.Driver {
	about := model.About{Journaled: true, KeepsState: true, User: otherUser(r.RunAs)}
	about.Stays, about.Paths = r.id == "" && !r.Prune, r.Owns
	about.IsLoginKey = r.Keys == program.LoginKeys
	if r.Dir != "" {
		about.Inputs = append([]string{r.Dir + "/"}, r.Shared...)
	}
	r.addFiles(&about)
	return &kit.Driver{Facts: about, Sensitive: r.sensitive, Turn: &r.turn, Compare: r.guardKeys(compare)}
}

// claim declares the object, its paths and its user. Of a path it owns only the content, so that
// a file resource may still declare the owner and the mode.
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
	for _, name := range r.Owns {
		b.Owns(property, model.PathObject(name), model.PartContent)
		if !r.Absent {
			b.Needs(model.PathObject(path.Dir(name)))
			b.Provides(model.PathObject(name))
			b.Makes = append(b.Makes, name)
		}
	}
	if r.RunAs != "" && r.Keys == "" { // root may have to wait for the keys of another admin
		b.Needs(model.UserObject(r.RunAs))
	}
	r.need(b)
}

// identify returns the object that the identity names, such as "mysql_user shop host=localhost".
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

// valueOf returns the declared value of a property, or the name.
func (r *resource) valueOf(property string) (any, bool) {
	if property == propertyName {
		return r.Name, true
	}
	return r.Values.At(property)
}

// listProperties returns the properties that get may print, the name included.
func (k *kind) listProperties() []program.Property {
	name := program.Property{Name: propertyName, Type: value.String, Uncompared: len(k.Identity) > 0}
	return slices.Concat([]program.Property{name}, k.Properties)
}

// isCompared reports whether a declared value of the property has to be on the machine.
func (k *kind) isCompared(p program.Property) bool {
	return !p.Uncompared && !slices.Contains(k.Identity, p.Name)
}

// toText returns the text of a scalar, and JSON for other values.
func toText(v any) string {
	if v == nil {
		return ""
	}
	if text, ok := value.Text(v); ok {
		return text
	}
	return value.JSON(v)
}

// fault returns the error for a mistake of the program itself, with the file to correct.
func (k *kind) fault(verb string, err error) error {
	return fmt.Errorf("%s %s: %w", path.Join(cmp.Or(k.Dir, k.Name), k.File), verb, err)
}
