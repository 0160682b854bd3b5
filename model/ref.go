package model

import (
	"fmt"
	"strings"
)

// Ref names a resource: its type and its name (or alias), written type#name.
type Ref struct{ Type, Name string }

// String returns the reference as a manifest writes it.
func (r Ref) String() string { return r.Type + "#" + r.Name }

// ParseRef splits a reference at its first '#', so that names may hold more of
// them. It returns false when the type or the name is empty.
func ParseRef(text string) (Ref, bool) {
	typ, name, ok := strings.Cut(text, "#")
	return Ref{typ, name}, ok && typ != "" && name != ""
}

// Pos is a place in a manifest. Line and Column count from 1; zero is unknown.
type Pos struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Column int    `json:"column"`
}

// String returns file:line:col, as far as it is known.
func (p Pos) String() string {
	switch {
	case p.Line == 0:
		return p.File
	case p.Column == 0:
		return fmt.Sprintf("%s:%d", p.File, p.Line)
	}
	return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
}
