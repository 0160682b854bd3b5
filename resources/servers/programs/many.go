package programs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// The `get_many` verb reads many objects in one call. Its result is used only for objects that need no change, so every
// change, refusal and error still comes from `get`.

const (
	saysResource = "@resource" // starts the output for the resource with this number

	manyResources = 100         // per call; the call fails if SETTLE_EACH still exceeds the kernel's limit
	manyTimeout   = time.Minute // for a whole batch; the fallback `get` has its own timeout

	manyVariable = "SETTLE_GET_MANY" // may be "off" or "compare"
)

var errNumbering = errors.New("begin each answer with the line @resource=NUMBER, and print each number of the call at most once")

// batchable is the Spec of a resource that `get_many` can read.
type batchable struct {
	*kit.Driver
	resource *resource
}

// sharesCalls reports whether `get_many` may be used for the resource.
func (r *resource) sharesCalls() bool {
	return r.GetsMany && !r.sensitive && r.timeout == 0
}

func (r *resource) makeSpec() model.Spec {
	if r.sharesCalls() {
		return batchable{r.drive(r.compare), r}
	}
	return r.drive(r.compare)
}

// ReadBatch runs `get_many` for the batch, grouped by `run_as` user.
func (b batchable) ReadBatch(ctx context.Context, batch []model.Batchable, isRecheck bool) []model.BatchAnswer {
	answers := make([]model.BatchAnswer, len(batch))
	if b.resource.getenv(manyVariable) == "off" {
		return answers
	}
	byUser, places := map[string][]*resource{}, map[*resource]int{}
	for i, spec := range batch {
		if member, ok := spec.(batchable); ok {
			r := member.resource
			byUser[r.RunAs], places[r] = append(byUser[r.RunAs], r), i
		}
	}
	var ask model.Ask
	if isRecheck {
		ask.Purpose = model.ForRecheck
	}
	ctx, cancel := context.WithTimeout(ctx, manyTimeout)
	defer cancel()
	for _, all := range byUser {
		for some := range slices.Chunk(all, manyResources) {
			given := some[0].listGiven(ask)
			texts, err := getMany(ctx, some, ask)
			if errors.Is(err, errNumbering) { // the fallback to `get` reports other errors
				b.resource.misnumbers.Store(true)
			}
			for i, text := range texts {
				answers[places[some[i]]] = model.BatchAnswer{Text: text, Given: given}
			}
		}
	}
	return answers
}

// listGiven returns the environment variables for `get` that can change during a run, and so invalidate a `get_many`
// result.
func (r *resource) listGiven(ask model.Ask) []string {
	return append(r.inherit(), r.tellMoment(ask)...)
}

// getMany runs `get_many`, and returns the output for each resource. All resources must have the same type and user.
func getMany(ctx context.Context, resources []*resource, ask model.Ask) ([][]byte, error) {
	first := resources[0]
	cmd, err := first.bareCommand(verbGetMany, append(first.tellMoment(ask), "SETTLE_EACH="+formatEach(resources)))
	if err != nil {
		accounts.Forget() // clear the cache: the user may be created before `get` runs
		return nil, err
	}
	for _, r := range resources {
		cmd.Stdin = append(cmd.Stdin, r.formatInput(nil)...)
	}
	cmd.Reply, cmd.Timeout = getBytes, manyTimeout
	exit, err := proc.Run(ctx, cmd)
	if err = first.explainExit(verbGetMany, exit, err); err != nil {
		return nil, err
	}
	return splitAnswers(exit.Reply, len(resources))
}

// formatEach returns SETTLE_EACH: shell code that exports each resource's variables and calls `each NUMBER`.
func formatEach(resources []*resource) string {
	var text strings.Builder
	for i, r := range resources {
		var names, pairs []string
		for _, variable := range r.listVariables() {
			name, v, _ := strings.Cut(variable, "=")
			names, pairs = append(names, name), append(pairs, name+"="+posix.Quote(v))
		}
		fmt.Fprintf(&text, "export %s\neach %d\nunset %s\n", strings.Join(pairs, " "), i+1, strings.Join(names, " "))
	}
	return text.String()
}

// splitAnswers splits the output of `get_many` by resource. An omitted resource gets nil.
func splitAnswers(output []byte, count int) ([][]byte, error) {
	answers, n := make([][]byte, count), 0
	for line := range bytes.Lines(output) {
		number, begins := bytes.CutPrefix(line, []byte(saysResource+"="))
		switch {
		case begins:
			n, _ = strconv.Atoi(string(bytes.TrimSpace(number)))
			if n < 1 || n > count || answers[n-1] != nil {
				return nil, errNumbering
			}
			answers[n-1] = []byte{}
		case n > 0:
			answers[n-1] = append(answers[n-1], line...)
		case len(bytes.TrimSpace(line)) > 0:
			return nil, errNumbering
		}
	}
	return answers, nil
}

// read returns the object's state: from `get_many` if that shows no change is needed, and otherwise from `get`.
func (r *resource) read(ctx context.Context, ask model.Ask) (state, error) {
	if r.listDroppedVariables() != nil { // `get_many` does not get these variables
		return r.get(ctx, ask)
	}
	var text []byte
	if ask.Batched != nil {
		if answer := ask.Batched(); slices.Equal(answer.Given, r.listGiven(ask)) {
			text = answer.Text
		}
	}
	if r.sharesCalls() && r.id != "" && r.getenv(manyVariable) == "compare" {
		return r.compareVerbs(ctx, ask, text)
	}
	if have := r.accept(text); have != nil {
		return have, nil
	}
	return r.get(ctx, ask)
}

// accept parses one resource's `get_many` output. It returns nil unless the object needs no change.
func (r *resource) accept(text []byte) state {
	have, err := parseState(text, r.listProperties())
	if err != nil || !r.isAsDeclared(have) {
		return nil
	}
	return have
}

func (r *resource) isAsDeclared(have state) bool {
	c, err := r.findChange(have)
	return err == nil && c.Action == model.NoAction && len(have[saysUnknown]) == 0
}

// compareVerbs implements SETTLE_GET_MANY=compare. It returns the result of `get`, but fails if `get_many` gives a
// different usable result, or fails for an object that needs no change.
func (r *resource) compareVerbs(ctx context.Context, ask model.Ask, text []byte) (state, error) {
	have, err := r.get(ctx, ask)
	if err != nil {
		return nil, err
	}
	if r.misnumbers.Load() {
		return nil, r.fault(verbGetMany, errNumbering)
	}
	if text == nil && r.tellAhead(ask) == nil { // no batch result: call `get_many` alone to see its error
		texts, err := getMany(ctx, []*resource{r}, ask)
		if err != nil && r.isAsDeclared(have) {
			return nil, err
		}
		text = slices.Concat(texts...)
	}
	if err := r.compareAnswers(have, text); err != nil {
		return nil, r.fault(verbGetMany, err)
	}
	return have, nil
}

// compareAnswers returns an error if have, from `get`, differs from text, from `get_many`.
func (r *resource) compareAnswers(have state, text []byte) error {
	matters := r.isAsDeclared(have) || r.accept(text) != nil
	if len(text) == 0 || !matters {
		return nil
	}
	other, err := parseState(text, r.listProperties())
	if err != nil || len(other[saysRefuse]) > 0 { // after `@refuse`, settle falls back to `get` anyway
		return err
	}
	if names := listDifferences(have, other); len(names) > 0 {
		return errors.New("its answer differs from that of get in " + strings.Join(names, ", "))
	}
	return nil
}

// listDifferences returns the names whose values differ in a and b. It ignores `@metric`, which can change at any time.
func listDifferences(a, b state) []string {
	names := toSet(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))
	return slices.DeleteFunc(names, func(name string) bool { return name == saysMetric || slices.Equal(a[name], b[name]) })
}
