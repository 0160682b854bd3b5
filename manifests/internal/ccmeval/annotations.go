package ccmeval

import (
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/ccm"
	"github.com/settle-cm/settle/model/value"
)

// checkAnnotations validates data against the @require and @validate annotations in the YAML comments on its keys.
func (e *Evaluator) checkAnnotations(f Place, n *yaml.Node, data map[string]any) {
	above := "" // yaml.v3 attaches a comment before a blank line to the previous key
	for key, under := range parse.Pairs(n) {
		v := data[key.Value]
		for line := range strings.Lines(strings.Join([]string{above, key.HeadComment, key.LineComment, under.LineComment}, "\n")) {
			e.checkAnnotation(f, key, strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(line), "#")), v)
		}
		above = key.FootComment
		if under.Kind == yaml.MappingNode {
			below, _ := v.(map[string]any) // an override may have replaced the map
			e.checkAnnotations(f, under, below)
		}
	}
}

// checkAnnotation validates v against the annotation in one comment line.
func (e *Evaluator) checkAnnotation(f Place, key *yaml.Node, line string, v any) {
	word, condition, _ := strings.Cut(line, " ")
	switch {
	case !strings.HasPrefix(word, "@"):
	case line == "@require" || line == "@required":
		if v == nil || v == "" {
			e.refuse(f, key, key.Value+" is required and empty", fmt.Sprintf("give it with --var %s=…", key.Value))
		}
	case word != "@validate" || condition == "":
		e.Sink.Warn(f.Problem(f.File.Pos(key), fmt.Sprintf("unknown directive %s above %s", line, key.Value), "write @require or @validate CONDITION"))
	default:
		switch v.(type) {
		case nil, []any, map[string]any:
			return
		}
		holds, err := ccm.Validate(strings.TrimSpace(condition), v, e.Sink.Budget)
		if err != nil {
			e.refuse(f, key, fmt.Sprintf("@validate of %s: %v", key.Value, err), "write a condition such as isIPv4(value)")
		} else if !holds {
			e.refuse(f, key, fmt.Sprintf("%s is %s, which is not %s", key.Value, value.Describe(value.FromNative(v)), strings.TrimSpace(condition)), "")
		}
	}
}
