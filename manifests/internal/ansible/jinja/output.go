package jinja

import (
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// stream is the output of a template, macro or block. ansible-core 2.14 treats it as text. 2.19 treats it as a sequence of
// values, which are joined into text at the end only if there are several.
type stream struct {
	strings.Builder
	pieces int      // number of values written, not counting nulls
	single py.Value // the first value written, if it came from an expression
	late   []latePiece
}

// latePiece is a list or map in the output. ansible-core 2.19 formats it only at the end, so later mutations show.
type latePiece struct {
	place
	offset int // where to insert it in the stream's text
	value  py.Value
}

func (r *run) write(text string) {
	r.out.pieces++
	r.writeText(text)
}

func (r *run) writeText(text string) {
	r.out.WriteString(text)
	if r.depth == 0 {
		r.writes++
		r.trace(text)
	}
}

// writeStream writes the output of an included template or a block.
func (r *run) writeStream(inner *stream) {
	if r.out.pieces == 0 {
		r.out.single = inner.single
	}
	for _, piece := range inner.late {
		piece.offset += r.out.Len()
		r.out.late = append(r.out.late, piece)
	}
	r.out.pieces += inner.pieces
	r.writeText(inner.String())
}

// writeValue prints a value as Ansible does: null as nothing, and a view as a list.
func (r *run) writeValue(v py.Value) {
	r.enclose(v, 1)
	v = r.adopt(v)
	if r.out.pieces == 0 && !py.Is[py.None](v) {
		r.out.single = v
	}
	r.last = v
	switch v := py.Untag(v).(type) {
	case py.None:
		r.writeText("")
	case py.Omit:
		r.write("")
	case py.Str:
		r.write(string(v))
	case *py.List, *py.Dict:
		r.writeCollection(v)
	default:
		r.write(r.show(v))
	}
}

func (r *run) show(v py.Value) string {
	return py.String(r.derive(py.Str(py.Text(v)), v, py.Args{}))
}

func (r *run) writeCollection(v py.Value) {
	if r.Rules.IsNative {
		r.out.late = append(r.out.late, latePiece{r.place, r.out.Len(), v})
		r.write("")
		return
	}
	if py.Find(v, isUnusual) != nil {
		r.Rules.ChooseNative()
	}
	if l, ok := v.(*py.List); ok && l.IsLazy() {
		v = py.NewList(l.Items...)
	}
	text := r.show(v)
	r.write(text)
	if r.printed != nil {
		r.printed = append(r.printed, printed{r.place, v, text})
	}
}

// isUnusual reports whether an element of a list or map may print differently in ansible-core 2.14 and 2.19.
func isUnusual(v py.Value) bool {
	l, isList := v.(*py.List)
	return isList && l.Kind != py.Plain || py.Is[*py.Undefined](v)
}

// join returns a stream's text, with the late pieces inserted.
func (r *run) join(s *stream) string {
	if s.late == nil {
		return s.String()
	}
	var b strings.Builder
	done, at := 0, r.place
	for _, piece := range s.late {
		r.place = piece.place
		if s.pieces == 1 { // if the output is a single value, groupby tuples print as lists too
			piece.value = py.Replace(piece.value, ungroup)
		}
		text := r.show(py.Finalize(piece.value))
		if s == r.out {
			r.trace(text)
		}
		b.WriteString(s.String()[done:piece.offset] + text)
		done = piece.offset
	}
	r.place = at
	return b.String() + s.String()[done:]
}

func ungroup(v py.Value) py.Value {
	if l, ok := v.(*py.List); ok && l.Kind == py.Group {
		return py.NewList(l.Items...)
	}
	return v
}

// isText reports whether the stream evaluates to a string under ansible-core 2.19.
func (s *stream) isText() bool {
	if s.pieces == 1 && s.single != nil {
		return py.Is[py.Str](py.Unmark(s.single)) && !py.HasTag(s.single, py.Date)
	}
	return s.pieces > 0
}

// isPlainText is like isText, but false for a single HTML-escaped string.
func (s *stream) isPlainText() bool { return s.pieces > 1 || s.isText() && !py.Is[py.Markup](s.single) }

// native returns the stream's value under ansible-core 2.19.
func (r *run) native(s *stream) py.Value {
	switch {
	case s.isPlainText():
		return py.Str(r.join(s))
	case s.pieces == 0:
		return py.None{}
	}
	return s.single
}
