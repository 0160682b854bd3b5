package expressions

import "gopkg.in/yaml.v3"

// Placer finds the places of offsets in a text, in ascending order.
type Placer struct {
	Text                 string
	offset, line, column int // of the last call
}

// At returns a node at the place of an offset.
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
