package project

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// Rollout contains the settings from the map form of the `hosts` key, apart from the inventory files.
type Rollout struct {
	Limit, Order  []string // host patterns
	Batch         []BatchSize
	MaxFailures   *FailureLimit
	Unreachable   string // skip, stop or ""
	Before, After string // shell commands

	Secrets []string // the manifest's `secrets` key, for redacting the output of Before and After

	Places   map[string]model.Pos // source position of each value, by key
	Problems model.Problems       // validation errors, which loading the manifest does not report
}

// BatchSize is a number of hosts, or a percentage of a group.
type BatchSize struct {
	Count     int
	IsPercent bool
}

// Of returns the batch size for a group with the given number of hosts. A percentage is rounded down, but is at least one
// host.
func (s BatchSize) Of(hosts int) int {
	if s.IsPercent {
		return max(1, hosts*s.Count/100)
	}
	return s.Count
}

// ParseBatch parses a comma-separated list of batch sizes, such as "1,25%".
func ParseBatch(text string) (sizes []BatchSize, err error) {
	for word := range strings.SplitSeq(text, ",") {
		number, isPercent := strings.CutSuffix(strings.TrimSpace(word), "%")
		n, err := strconv.Atoi(number)
		if err != nil || n < 1 || isPercent && n > 100 {
			return nil, fmt.Errorf("must be at least 1, or a percentage from 1%% to 100%%, not %q", word)
		}
		sizes = append(sizes, BatchSize{n, isPercent})
	}
	return sizes, nil
}

type rolloutReader struct {
	Rollout
	file *parse.File
	key  string
}

// readRollout parses the map form of the `hosts` key. It also returns the YAML node of its `file` key, which may be nil.
func readRollout(f *parse.File, n *yaml.Node) (Rollout, *yaml.Node) {
	r := rolloutReader{file: f, Places: map[string]model.Pos{}}
	var known []string
	for _, p := range schema.HostsProperties {
		known = append(known, p.Name)
	}
	for key, value := range parse.Pairs(n) {
		r.key, r.Places[key.Value] = key.Value, f.Pos(value)
		if slices.Contains(known, key.Value) {
			r.read(parse.Target(value))
			continue
		}
		meant := cmp.Or(map[string]string{"serial": "batch", "max_fail_percentage": "max_failures", "inventory": "file"}[key.Value], spelling.Suggest(key.Value, known))
		r.key = ""
		r.refuse(key, "unknown key "+parse.Quote(key.Value), cmp.Or(entry.DidYouMean(meant), "it takes "+strings.Join(known, ", ")))
	}
	if r.MaxFailures != nil && parse.Lookup(n, "batch") == nil && parse.Lookup(n, "order") == nil {
		r.key = "max_failures"
		r.refuse(parse.Lookup(n, r.key), "all hosts are one batch, so no failure stops anything", "add batch or order")
	}
	return r.Rollout, parse.Lookup(n, "file")
}

func (r *rolloutReader) read(n *yaml.Node) {
	p, items := schema.Find(schema.HostsProperties, r.key), []*yaml.Node{n}
	if p.Kind == model.Lines && n.Kind == yaml.SequenceNode && len(n.Content) > 0 {
		items = n.Content
	}
	for _, item := range items {
		item = parse.Target(item)
		switch {
		case item.Kind != yaml.ScalarNode || parse.IsNull(item) || strings.Trim(item.Value, ", \n") == "":
			r.refuse(item, "want a string that is not empty, got "+parse.Describe(item), "write "+p.Name+": "+p.Example)
		case expression().MatchString(item.Value):
			r.refuse(item, "hosts is read before the variables, and takes no expression", "write the value, or override it with a flag; before and after can read $SETTLE_HOST")
		case p.Choices != nil && !slices.Contains(p.Choices, item.Value):
			r.refuse(item, fmt.Sprintf("want %s, got %q", strings.Join(p.Choices, " or "), item.Value), "")
		default:
			r.add(item)
		}
	}
}

// expression matches a settle expression such as ${var.x}, but not a shell variable such as ${HOME}.
var expression = model.Pattern(`\$\{(var|env|host|inventory|self|each)\.`)

func (r *rolloutReader) add(n *yaml.Node) {
	patterns := strings.FieldsFunc(n.Value, func(c rune) bool { return c == ',' })
	patterns = slices.DeleteFunc(patterns, func(p string) bool { return strings.TrimSpace(p) == "" })
	switch r.key {
	case "limit":
		r.Limit = append(r.Limit, patterns...)
	case "order":
		r.Order = append(r.Order, patterns...)
	case "batch":
		sizes, err := ParseBatch(n.Value)
		if r.Batch = append(r.Batch, sizes...); err != nil {
			r.refuse(n, err.Error(), "")
		}
	case "max_failures":
		r.MaxFailures = &FailureLimit{}
		if err := r.MaxFailures.UnmarshalText([]byte(n.Value)); err != nil {
			r.refuse(n, err.Error(), "")
		}
	case "unreachable":
		r.Unreachable = n.Value
	case "before":
		r.Before = n.Value
	case "after":
		r.After = n.Value
	}
}

func (r *rolloutReader) refuse(n *yaml.Node, message, suggestion string) {
	r.Problems = append(r.Problems, entry.Subject{Property: strings.TrimSuffix("hosts."+r.key, ".")}.Problem(r.file.Pos(n), message, suggestion))
}
