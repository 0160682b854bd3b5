package lower

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// This file orders the resources of types with `expressions: jinja` like Ansible's tasks and handlers.

// findPlay returns the outermost enclosing instance of a Jinja type, or nil.
func (r *resource) findPlay() *instance {
	for _, u := range r.ways[0] {
		if u.folder.File.IsJinja {
			return u.instance
		}
	}
	return nil
}

// findTask returns the task (a declaration in a Jinja type) that produced the resource, or nil.
func (r *resource) findTask() *decode.Declaration {
	if r.Frame.File.IsJinja {
		return r.Declaration
	}
	for _, u := range slices.Backward(r.ways[0]) {
		if u.Frame.File.IsJinja {
			return u.Declaration
		}
	}
	return nil
}

// isLaterTask reports whether r comes from a later task than other, in which case their order is fixed.
func isLaterTask(r, other *resource) bool {
	task, others := r.findTask(), other.findTask()
	return task != nil && others != nil && task != others && r.index > other.index
}

// findItems returns the ids of the resources that a task produced: one per loop item, and none if the task is disabled.
func (in *instance) findItems(task model.Ref) (ids []string) {
	for _, p := range in.parts {
		if c := p.declaration(); c.Type == task.Type && c.Written == task.Name {
			ids = append(ids, c.Ref.String())
		}
	}
	return ids
}

// arrangeTasks inserts handlers at their flush points, processes `fail` tasks, and orders facts by their position in the
// task list.
func (l *lowering) arrangeTasks() {
	if !slices.ContainsFunc(l.Folders, func(f *folders.Folder) bool { return f.File.IsJinja }) {
		return
	}
	var arranged []*resource
	for rest := l.resources; len(rest) > 0; {
		top := rest[0].findPlay()
		end := slices.IndexFunc(rest, func(r *resource) bool { return r.findPlay() != top })
		if end < 0 {
			end = len(rest)
		}
		if top == nil {
			arranged = append(arranged, rest[:end]...)
		} else {
			arranged = append(arranged, l.placeHandlers(rest[:end])...)
		}
		rest = rest[end:]
	}
	l.resources = slices.DeleteFunc(arranged, l.endAtFail)
	l.placeFacts()
}

// play is the state for placing the handlers of one Ansible-style play.
type play struct {
	*lowering
	handlers []*resource
	answers  map[string][]*resource // the handlers that each `notify` name triggers
	pending  map[*resource][]notice // notifications since the last flush, by handler
	placed   []*resource
	flushes  int
}

// notice is a task's notification of a handler.
type notice struct {
	from *resource
	at   model.Value
}

// lateFlushes is the maximum number of extra flushes after a play, for handlers that a later handler notifies.
const lateFlushes = 2

// placeHandlers returns a play's tasks, with its handlers inserted at each `flush_handlers` and at the end.
func (l *lowering) placeHandlers(tasks []*resource) []*resource {
	p := &play{lowering: l, answers: map[string][]*resource{}, pending: map[*resource][]notice{}}
	p.findHandlers(tasks)
	for _, r := range tasks {
		switch {
		case r.Listens != nil:
		case r.Type == schema.Flush:
			p.flush(p.nameFlush())
		default:
			p.place(r)
		}
	}
	p.flush("")
	for i := 0; i < lateFlushes && len(p.pending) > 0; i++ {
		p.flush(p.nameFlush())
	}
	return p.placed
}

// findHandlers indexes the handlers by name and `listen` topic. If two handlers share a name, the later one gets the name.
// Both keep their topics, unless they are the same handler of a role that the play uses twice.
func (p *play) findHandlers(tasks []*resource) {
	last := map[string]*resource{}
	for _, r := range tasks {
		if r.Listens != nil {
			last[r.Listens[0]] = r
		}
	}
	for _, r := range slices.DeleteFunc(slices.Clone(tasks), func(r *resource) bool { return r.Listens == nil }) {
		names := r.Listens
		if later := last[names[0]]; later.in != r.in && later.Frame.File == r.Frame.File {
			continue
		} else if later.in != r.in {
			names = names[1:]
		}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
			p.answers[name] = append(p.answers[name], r)
		}
		if len(names) > 0 {
			p.handlers = append(p.handlers, r)
		}
	}
}

// place appends a task, and queues the handlers named in its `notify` or in the `notify` of an enclosing instance.
func (p *play) place(r *resource) {
	p.placed = append(p.placed, r)
	names := takeHandlerNames(r.Get("notify"))
	for _, u := range r.ways[0] {
		if u.Frame.File.IsJinja && u.notices == nil {
			u.notices = takeHandlerNames(u.Get("notify"))
		}
		if r.Listens == nil {
			names = append(names, u.notices...)
		}
	}
	for _, at := range names {
		if p.answers[at.Text] == nil {
			p.refuseNoHandler(notice{r, at})
		}
		for _, h := range p.answers[at.Text] {
			p.pending[h] = append(p.pending[h], notice{r, at})
		}
	}
}

// takeHandlerNames removes and returns the handler names in a `notify`, leaving the TYPE#NAME references. notify may be
// nil.
func takeHandlerNames(notify *model.Value) (names []model.Value) {
	if notify == nil {
		return nil
	}
	var references []model.Value
	for _, item := range notify.Each() {
		if reference().MatchString(item.Text) {
			references = append(references, item)
		} else {
			names = append(names, item)
		}
	}
	notify.Shape, notify.Items = model.List, references
	return names
}

var reference = model.Pattern(`^[a-z][a-z0-9_]*#`)

// nameFlush returns the name suffix for the handler copies of the next flush.
func (p *play) nameFlush() string {
	p.flushes++
	return fmt.Sprintf(" (flush %d)", p.flushes)
}

// flush appends a copy of each handler, subscribed to the tasks that notified it. A handler without notifications is also
// appended if it can run, because an earlier run may have left it a pending refresh.
func (p *play) flush(suffix string) {
	for _, h := range p.handlers {
		notices, isCommand := p.pending[h], h.Vocabulary.IsCommand()
		lacksValue := h.Found.Missing != nil && len(h.ListWaits()) == 0
		if notices == nil && (!isCommand || lacksValue) {
			continue
		}
		delete(p.pending, h)
		run := *h
		run.Declaration = h.Copy(h.Name + suffix)
		for i := 0; isCommand && i < len(notices); i++ {
			addReference(&run, "subscribe", notices[i].from, notices[i].at.Pos)
		}
		p.place(&run)
	}
}

// addReference appends the id of to to a reference property of r, such as `subscribe`.
func addReference(r *resource, property string, to *resource, at model.Pos) {
	list := model.Value{Pos: r.Pos, Shape: model.List}
	if given := r.Get(property); given != nil {
		list.Items = given.Each()
	}
	list.Items = append(slices.Clip(list.Items), model.Value{Pos: at, Text: to.Ref.String()})
	r.Set(property, list)
}

// refuseNoHandler reports a `notify` name that matches no handler in any type. A handler that is merely disabled on this
// host is not an error.
func (l *lowering) refuseNoHandler(n notice) {
	name := n.at.Text
	hasName := func(f *folders.Folder) bool { return f.HasHandler(name) }
	if !slices.ContainsFunc(l.Folders, hasName) {
		l.refuse(n.at.Pos, n.from.Ref.String(), "notify", fmt.Sprintf("no handler is called %q", name), "declare it under handlers, or name a resource as TYPE#NAME")
	}
}

// endAtFail reports a `fail` or `decision` task as an error, and returns whether to drop the resource. If the task depends
// on an unread fact, it becomes a placeholder command that never runs: once the fact is read, the reload drops the task or
// fails.
func (l *lowering) endAtFail(r *resource) bool {
	if r.Type != schema.Fail && r.Type != schema.Decision {
		return false
	}
	if exec := l.Types.ByName["exec"]; len(r.ListWaits()) > 0 && exec != nil {
		r.Vocabulary, r.Type, r.Values = exec, exec.Name, nil
		r.Set("command", model.Value{Pos: r.Pos, Text: "false"})
		r.Set("tags", model.Value{Pos: r.Pos, Text: "always"})
		return false
	}
	if r.Type == schema.Fail && l.env.UsesStandInFacts() { // the load for each host reports a `fail` that needs no fact
		return true
	}
	l.stages.RefuseMissing(r.Declaration)
	message := strings.TrimSpace(cmp.Or(r.Get("message"), &model.Value{}).Text)
	if r.Type == schema.Decision {
		l.sink.Refuse(folders.DescribeDecision(r.Pos, r.Written, message))
	} else if r.Found.Missing == nil {
		l.refuse(r.Pos, model.Ref{Type: r.Type, Name: r.Written}.String(), "", cmp.Or(message, "its condition holds"), "")
	}
	return true
}

// name wraps instance.name to give each task a unique id. Several tasks may manage the same object, and each runs at its
// own position.
func (l *lowering) name(in *instance, c *decode.Declaration, public string) (isPrivate bool) {
	if !c.Frame.File.IsJinja || l.isSingle(c.Type) {
		return in.name(c, public)
	}
	if l.taskIDs[model.Ref{Type: c.Type, Name: public}] {
		public = ""
	}
	isPrivate = in.name(c, public)
	for n, name := 2, c.Name; l.taskIDs[c.Ref]; n++ {
		c.Name = fmt.Sprintf("%s (%d)", name, n)
		in.local[*c.Frame.Ref] = c.Ref.String()
	}
	l.taskIDs = entry.Put(l.taskIDs, c.Ref, true)
	return isPrivate
}

// isSingle reports whether a host has only one instance of a type, such as the firewall. Tasks of such a type are merged.
func (l *lowering) isSingle(typ string) bool {
	f := l.byName[typ]
	return f != nil && f.IsObject && len(f.Identity) == 0
}

// areTasks reports whether two declarations are Ansible-style tasks that must not be merged.
func (l *lowering) areTasks(a, b *decode.Declaration) bool {
	return a.Frame.File.IsJinja && b.Frame.File.IsJinja && !l.isSingle(a.Type)
}
