package condition

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/meter"
)

// This file keeps parsed and compiled code for all loads of a process. Unlike a Cache it only saves
// time: a load spends the same budget, whatever the loads before it have compiled.

// The bounds of what a process keeps. Code beyond them is compiled for each load.
const (
	maxSharedNodes = 20_000  // of all trees and programs
	maxSharedTypes = 4 << 10 // bytes that describe the types of one program
)

var shared = struct {
	sync.Mutex
	texts    map[sourceKey]*parsed
	programs map[programKey]*program
	nodes    int
}{texts: map[sourceKey]*parsed{}, programs: map[programKey]*program{}}

// parsed is what follows from the text of code alone. Nothing changes it.
type parsed struct {
	tree     ast.Node
	options  []expr.Option
	nodes    int
	keys     []string // the strings in the code, which include each key that it names
	isShared bool
}

type programKey struct {
	code  *parsed
	types string // the result of describeFully
}

// Visit implements ast.Visitor.
func (p *parsed) Visit(at *ast.Node) {
	p.nodes++
	if n, ok := (*at).(*ast.StringNode); ok {
		p.keys = append(p.keys, n.Value)
	}
}

// parseOnce is parse for code that the process may have parsed before. marked is the text that the library gets.
func parseOnce(key sourceKey, marked string, b *budget.Budget) (*parsed, error) {
	shared.Lock()
	known := shared.texts[key]
	shared.Unlock()
	if known != nil {
		if err := meter.ChargeParsed(marked, known.tree, b); err != nil {
			return nil, rewordError(marked, err)
		}
		return known, nil
	}
	code, err := parse(marked, key.forValue, b)
	if err != nil {
		return nil, err
	}
	shared.Lock()
	defer shared.Unlock()
	if shared.nodes+code.nodes <= maxSharedNodes {
		code.isShared = true
		shared.texts[key] = code
		shared.nodes += code.nodes
	}
	return code, nil
}

// compileOnce is compileChecked for code that the process may have compiled for the same types before.
func compileOnce(c *checker, code *parsed) (*program, error) {
	if !code.isShared || c.names.Files != nil { // that function belongs to one load
		return compileChecked(c, code.options)
	}
	key := programKey{code, describeFully(c)}
	shared.Lock()
	known := shared.programs[key]
	shared.Unlock()
	if known != nil {
		return known, nil
	}
	compiled, err := compileChecked(c, code.options)
	if err != nil {
		return nil, err
	}
	shared.Lock()
	defer shared.Unlock()
	if shared.nodes+code.nodes <= maxSharedNodes && len(key.types) <= maxSharedTypes {
		shared.programs[key] = compiled
		shared.nodes += code.nodes
	}
	return compiled, nil
}

// describeFully returns everything besides the text that compileChecked makes a program from. Unlike
// source.describe it leaves out no key, so no load gets another program than it would compile.
func describeFully(c *checker) string {
	var b strings.Builder
	for _, root := range []map[string]any{c.vars, c.hosts, c.names.Each, c.names.Self} {
		b.WriteString(Shape(root))
	}
	fmt.Fprint(&b, hasWord(c.listValues()), c.versions, c.later, c.joins, c.jinja.isUsed, c.deferred.orders)
	if c.unset != nil || c.facts != nil {
		fmt.Fprintf(&b, " %v %#v", c.unset, c.facts)
	}
	for _, at := range slices.Sorted(maps.Keys(c.deferred.missing)) {
		fmt.Fprintf(&b, " %d %#v", at, *c.deferred.missing[at])
	}
	return b.String()
}

// program is compiled code that any load can run at any time. A meter.Program counts the steps of one
// evaluation, so an evaluation that overlaps with another one gets a copy.
type program struct {
	mu      sync.Mutex
	idle    []*meter.Program
	text    string
	options []expr.Option
}

func (p *program) take() (*meter.Program, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		checked, err := expr.Compile(p.text, p.options...)
		if err != nil {
			return nil, err
		}
		return meter.New(checked, nil, p.options...)
	}
	last := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	return last, nil
}

func (p *program) putBack(metered *meter.Program) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, metered)
}

func (p *program) run(inputs map[string]any, b *budget.Budget) (any, error) {
	metered, err := p.take()
	if err != nil {
		return nil, err
	}
	defer p.putBack(metered)
	return metered.RunWithin(b, inputs)
}
