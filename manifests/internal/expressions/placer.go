package expressions

import (
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Placer converts byte offsets in Text to lines and columns. It is fastest if the offsets ascend.
type Placer struct {
	Text                 string
	offset, line, column int // position reached by the last call of At
}

// At returns an empty node with the line and column of offset.
func (p *Placer) At(offset int) *yaml.Node {
	if p.line == 0 || offset < p.offset { // the first call, or the next pass over the text
		*p = Placer{Text: p.Text, line: 1, column: 1}
	}
	for _, r := range p.Text[p.offset:offset] {
		if p.column++; r == '\n' {
			p.line, p.column = p.line+1, 1
		}
	}
	p.offset = offset
	return &yaml.Node{Kind: yaml.ScalarNode, Line: p.line, Column: p.column}
}

// PlaceInside converts a line and column within a YAML scalar to a position in the file. If folding or escapes prevent
// that, it returns the scalar's own position.
func PlaceInside(f *parse.File, v model.Value, line, column int) model.Pos {
	pos := v.Pos
	lines := strings.Split(v.Text, "\n")
	written := strings.TrimRight(lines[min(line, len(lines))-1], " ")
	source := f.Text.Line(pos.Line)
	if len(source) > entry.MaxLine {
		return pos
	}
	source = parse.From(source, pos.Column)
	if strings.HasPrefix(source, "|") || strings.HasPrefix(source, ">") {
		below := strings.TrimRight(f.Text.Line(pos.Line+line), " ")
		if margin, ok := strings.CutSuffix(below, written); ok && strings.TrimSpace(margin) == "" {
			pos.Line, pos.Column = pos.Line+line, len(margin)+column
		}
		return pos
	}
	for quotes := range 2 {
		if line == 1 && len(source) > quotes && strings.HasPrefix(source[quotes:], written) {
			pos.Column += quotes + min(column-1, utf8.RuneCountInString(written))
			return pos
		}
	}
	return pos
}
