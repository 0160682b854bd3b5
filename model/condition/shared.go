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

// This file caches parsed and compiled expressions across all manifest loads of a process. Unlike Cache, it only saves
// time: a load is charged the same budget on a hit as on a miss.

// Size limits of the process-wide cache. Expressions that do not fit are compiled on each load.
const (
	maxSharedNodes = 20_000  // total syntax nodes in the cached trees and programs
	maxSharedTypes = 4 << 10 // bytes in the type description of one program
)

var shared = struct {
	sync.Mutex
	texts    map[sourceKey]*parsed
	programs map[programKey]*program
	nodes    int
}{texts: map[sourceKey]*parsed{}, programs: map[programKey]*program{}}

// parsed is a parsed expression. It depends only on the source text, and is immutable.
type parsed struct {
	tree     ast.Node
	options  []expr.Option
	nodes    int
	keys     []string // all strings in the expression, including the map keys that it mentions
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

// parseOnce calls parse through the process-wide cache. marked is the source after markJinjaCalls.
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

// compileOnce calls compileChecked through the process-wide cache.
func compileOnce(c *checker, code *parsed) (*program, error) {
	if !code.isShared || c.names.Files != nil { // Files is specific to one manifest load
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

// describeFully returns the process-wide cache key of a program: every input of compileChecked except the source text.
// Unlike source.describe it omits no map key, so a hit returns exactly the program that the load would have compiled.
func describeFully(c *checker) string {
	var b strings.Builder
	for _, root := range []map[string]any{c.vars, c.hosts, c.names.Each, c.names.Self} {
		b.WriteString(Shape(root))
	}
	fmt.Fprint(&b, hasWord(c.listValues()), c.versions, c.extra, c.joins, c.jinja.isUsed, c.deferred.orders)
	if c.unset != nil || c.facts != nil {
		fmt.Fprintf(&b, " %v %#v", c.unset, c.facts)
	}
	for _, at := range slices.Sorted(maps.Keys(c.deferred.missing)) {
		fmt.Fprintf(&b, " %d %#v", at, *c.deferred.missing[at])
	}
	return b.String()
}

// program is a compiled expression that is safe for concurrent use. A meter.Program counts the steps of a single
// evaluation, so concurrent evaluations each get their own copy.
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
