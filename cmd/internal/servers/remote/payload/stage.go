package payload

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/factsfile"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// openFacts opens the facts file at the section of this run's stage. A stage without a section inherits the values that
// are stored under the unevaluated name, or under the previous name.
func (i *inspector) openFacts(ctx context.Context, sources []string, head project.Head) *factsfile.File {
	stage := i.findStage(ctx, head)
	f := factsfile.Open(sources, i.src.Path, factsfile.LabelStage(head.Name, stage))
	if stage != "" {
		f.Inherit(head.Name)
	}
	return f.Inherit(head.FormerName)
}

var variableRead = model.Pattern(`\bvar\.(\w+)`)

// findStage returns the value of a `name` with variables, such as shop-${var.stage}. It returns "" if the inventory or
// the host decides the name: each host then has one stage, and needs the facts of hosts in other stages.
func (i *inspector) findStage(ctx context.Context, head project.Head) string {
	if !head.HasVariableInName() {
		return ""
	}
	given := i.evaluateName(ctx, i.given, i.environ)
	for _, match := range variableRead().FindAllStringSubmatch(head.Name, -1) {
		setsVariable := func(h hosts.Host) bool { return slices.Contains(h.Names(), match[1]) }
		if slices.ContainsFunc(i.peers.inventory.Hosts, setsVariable) && given == i.evaluateName(ctx, manifests.Inputs{}, nil) {
			return ""
		}
	}
	return given
}

// evaluateName returns the manifest's name with only the given values, or "" if the name needs more.
func (i *inspector) evaluateName(ctx context.Context, in manifests.Inputs, environ []string) string {
	src := i.src
	in.Include, in.Follow, in.List, in.Peek = src.Include, src.Follow, src.List, src.Peek
	in.Host, in.AnsibleFact, in.Inventory, in.Foreign = nil, nil, nil, true
	in.Decrypt = func(_ string, data []byte) ([]byte, error) { return i.peers.keys.Decrypt(data) }
	src.Inputs, src.Environ = in, environ
	return project.EvaluateName(ctx, src)
}
