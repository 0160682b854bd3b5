package eval

import (
	"cmp"
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/templates"
	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// progress collects the data for outside.Progress. It stays empty unless Inputs.ListsEncrypted is set.
type progress struct {
	results     []model.Digest
	files       []*parse.File
	states      map[model.Pos]outside.PassageState
	templates   map[string]outside.Passage // the pending templates, by absolute path
	expressions []evaluated
	isOff       map[string]bool // by the id of a resource; false if any resource with that id is enabled
}

// evaluated is one evaluation of a ${…} expression.
type evaluated struct {
	at       model.Pos // as in outside.Passage
	text     string
	resource string // the id of the resource that has the expression, or ""
	result   any
	isKnown  bool
}

func (p *progress) addFile(f *parse.File) {
	if !slices.Contains(p.files, f) {
		p.files = append(p.files, f)
	}
}

// TracksProgress reports whether the caller has to call NoteProperty and NoteResult.
func (e *Env) TracksProgress() bool { return e.reads.isOn }

// IsForeign reports whether the load lacks the host's built-in facts and environment.
func (e *Env) IsForeign() bool { return e.foreign }

// NoteResult adds the evaluated properties of a resource to Progress.Digest.
func (e *Env) NoteResult(id string, isOff bool, values map[string]model.Value) {
	var b digests.Builder
	if b.Add(id, fmt.Sprint(isOff)); !isOff {
		b.AddProperties(values)
	}
	p := &e.progress
	wasOff, isListed := p.isOff[id]
	p.results, p.isOff = append(p.results, b.Finish()), entry.Put(p.isOff, id, isOff && (wasOff || !isListed))
}

// NoteProperty sets the state of the scalars in n. A scalar that is pending for one resource stays pending.
func (e *Env) NoteProperty(f *parse.File, n *yaml.Node, state outside.PassageState) {
	if n = parse.Target(n); n.Kind == yaml.ScalarNode {
		e.progress.addFile(f)
		e.progress.states = entry.Put(e.progress.states, f.Pos(n), max(state, e.progress.states[f.Pos(n)]))
	}
	for _, child := range n.Content {
		e.NoteProperty(f, child, state)
	}
}

// NotePendingTemplate records a template that needs an unknown value.
func (e *Env) NotePendingTemplate(f Frame, path string, state outside.PassageState) {
	abs, show := templates.Locate(f.File, f.Dir, e.locateTemplate(f, path))
	if noted, isNoted := e.progress.templates[abs]; isNoted && noted.State >= state || e.files.Read == nil {
		return
	}
	if text, err := e.files.Read(abs); err == nil { // the resource reports the error
		e.progress.templates = entry.Put(e.progress.templates, abs, outside.Passage{File: show, Text: string(text), State: state})
	}
}

func (e *Env) noteExpression(f Frame, n *yaml.Node, text string, result any, isKnown bool) {
	if !e.reads.isOn || f.isCode {
		return
	}
	x := evaluated{at: f.File.Pos(n), text: text, result: result, isKnown: isKnown}
	if f.templateUser != nil {
		x.at = model.Pos{File: x.at.File}
	}
	if f.Ref != nil {
		x.resource = f.ID
	}
	e.progress.expressions = append(e.progress.expressions, x)
}

// DescribeProgress returns the progress of the load, given the manifest's own files and those of its types.
func (e *Env) DescribeProgress(files []*parse.File) outside.Progress {
	p := &e.progress
	for _, f := range files {
		p.addFile(f)
	}
	var passages []outside.Passage
	for _, f := range p.files {
		passages = append(passages, outside.ListPassages(f)...)
	}
	for n := range passages {
		passages[n].State = p.states[passages[n].Pos]
	}
	first := len(passages)
	for _, template := range p.templates {
		passages = append(passages, template)
	}
	slices.SortFunc(passages[first:], func(a, b outside.Passage) int { return cmp.Compare(a.File, b.File) })
	values := p.digestExpressions()
	for n := range passages {
		passages[n].Values = values[passages[n].Pos]
	}
	return outside.Progress{Digest: digests.Combine(p.results), Passages: passages}
}

// digestExpressions returns Passage.Values by position. It skips finished passages and disabled resources.
func (p *progress) digestExpressions() map[model.Pos]map[string]model.Digest {
	values := map[model.Pos]map[string]model.Digest{}
	for _, x := range p.expressions {
		if p.states[x.at] == outside.Finished || x.resource != "" && p.isOff[x.resource] {
			continue
		}
		var sum model.Digest
		if earlier, isRepeated := values[x.at][x.text]; x.isKnown && (!isRepeated || earlier != model.Digest{}) {
			sum = digests.Of(string(earlier[:]), value.JSON(x.result))
		}
		values[x.at] = entry.Put(values[x.at], x.text, sum)
	}
	return values
}
