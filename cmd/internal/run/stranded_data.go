package run

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/resources"
)

// leavingInstance is an instance that the last apply declared, and the manifest does not.
type leavingInstance struct {
	model.Ref
	dataName    string // the value that var.name had
	wasSeparate bool
}

// admitRenames refuses a run in which an instance with data leaves the manifest, and an empty instance of the same role
// arrives. It refuses a partial run too, which would record the previous instance as orphaned and so hide the rename.
func (r *run) admitRenames(ctx context.Context) *exit.Refusal {
	isGuarded := func(in model.Instance) bool { return in.Data != nil && !in.IsUndecided }
	if r.SkipGuards || !slices.ContainsFunc(r.l.Whole.Instances, isGuarded) {
		return nil
	}
	leaving, arriving := compareInstances(r.l.Whole, r.state.Creations)
	var reasons []string // all at once, because the application is stopped while its data is moved
	for _, in := range r.l.Whole.Instances {
		if !isGuarded(in) || !arriving[in.Ref.String()] || len(leaving[in.Type]) == 0 {
			continue
		}
		if hasData, _ := resources.HasData(ctx, r.World(), in.Data, in.DataName); hasData {
			continue
		}
		for _, previous := range leaving[in.Type] {
			// If both have the key, it has probably stayed in the manifest since an earlier replacement.
			if in.IsSeparate && !previous.wasSeparate {
				continue
			}
			if reason := r.explainStranding(ctx, previous, in); reason != "" {
				reasons = append(reasons, reason)
			}
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	return exit.Refuse(exit.Invalid, "%s", strings.Join(reasons, " -- also, "))
}

// compareInstances returns the instances that the last apply declared and m does not, by type, and the ids of the
// instances that m adds. An instance counts only if it has an enabled resource on this host.
func compareInstances(m *model.Manifest, records []*model.Creation) (map[string][]leavingInstance, map[string]bool) {
	seen, arriving := map[string]bool{}, map[string]bool{}
	for i := range m.Resources {
		if resource := &m.Resources[i]; resource.Off == nil {
			for _, id := range resource.Origin.Instances {
				seen[id], arriving[id] = true, true
			}
		}
	}
	leaving := map[string][]leavingInstance{}
	for _, c := range records {
		if c.Left != 0 {
			continue
		}
		for _, id := range c.Instances {
			delete(arriving, id)
			if !seen[id] {
				previous := readInstance(c, id)
				seen[id], leaving[previous.Type] = true, append(leaving[previous.Type], previous)
			}
		}
	}
	return leaving, arriving
}

// readInstance returns what the record has about one of its instances.
func readInstance(c *model.Creation, id string) leavingInstance {
	ref, _ := model.ParseRef(id)
	in := leavingInstance{Ref: ref, dataName: ref.Name, wasSeparate: slices.Contains(c.Separate, id)}
	for _, outer := range c.Instances { // a nested instance has the id of the enclosing instance as a prefix
		if name, isNested := strings.CutPrefix(ref.Name, outer+"/"); isNested {
			in.dataName = name
		}
	}
	return in
}

// explainStranding returns why the empty instance next may not replace previous, or "". If the test for data fails, only
// an apply is refused, because a plan may lack the rights for it.
func (r *run) explainStranding(ctx context.Context, previous leavingInstance, next model.Instance) string {
	hasData, err := resources.HasData(ctx, r.World(), next.Data, previous.dataName)
	rename := strings.NewReplacer("$1", shelltext.Quote(previous.dataName), "$2", shelltext.Quote(next.DataName))
	replacement := fmt.Sprintf("give %s separate: true", next.Ref)
	if previous.wasSeparate {
		const text = "remove %s in one apply and add %s in the next, because separate does not count if both have it"
		replacement = fmt.Sprintf(text, previous.Ref, next.Ref)
	}
	advice := "if it is no rename, " + replacement + "; for a rename, first run on this host: " +
		rename.Replace(strings.TrimSpace(next.Data.Rename))
	switch {
	case hasData:
		const message = "%s: %s leaves the manifest with its data, and %s would start empty; %s"
		return fmt.Sprintf(message, next.Pos, previous.Ref, next.Ref, advice)
	case err != nil && r.Mode == mode.Apply:
		const message = "%s: %s leaves the manifest, %s may start empty, and the test for data has failed (%v); %s"
		return fmt.Sprintf(message, next.Pos, previous.Ref, next.Ref, err, advice)
	}
	return ""
}
