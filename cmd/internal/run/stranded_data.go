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

// admitRenames refuses a run in which an instance with data leaves the manifest, and an empty instance of the same role
// arrives. It refuses a partial run too, which would record the previous instance as orphaned and so hide the rename.
func (r *run) admitRenames(ctx context.Context) *exit.Refusal {
	isGuarded := func(in model.Instance) bool { return in.Data != nil && !in.IsSeparate }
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
func compareInstances(m *model.Manifest, records []*model.Creation) (map[string][]model.Ref, map[string]bool) {
	seen, arriving := map[string]bool{}, map[string]bool{}
	for i := range m.Resources {
		if resource := &m.Resources[i]; resource.Off == "" {
			for _, id := range resource.Instances {
				seen[id], arriving[id] = true, true
			}
		}
	}
	leaving := map[string][]model.Ref{}
	for _, c := range records {
		if c.Left != 0 {
			continue
		}
		for _, id := range c.Instances {
			delete(arriving, id)
			if !seen[id] {
				ref, _ := model.ParseRef(id)
				seen[id], leaving[ref.Type] = true, append(leaving[ref.Type], ref)
			}
		}
	}
	return leaving, arriving
}

// explainStranding returns why the empty instance next may not replace previous, or "". If the test for data fails, only
// an apply is refused, because a plan may lack the rights for it.
func (r *run) explainStranding(ctx context.Context, previous model.Ref, next model.Instance) string {
	name := previous.Name[strings.LastIndex(previous.Name, "/")+1:] // a nested instance has its role's id as a prefix
	hasData, err := resources.HasData(ctx, r.World(), next.Data, name)
	rename := strings.NewReplacer("$1", shelltext.Quote(name), "$2", shelltext.Quote(next.DataName))
	advice := "if it is no rename, give " + next.Ref.String() + " separate: true; for a rename, first run on this host: " +
		rename.Replace(strings.TrimSpace(next.Data.Rename))
	switch {
	case hasData:
		const message = "%s: %s leaves the manifest with its data, and %s would start empty; %s"
		return fmt.Sprintf(message, next.Pos, previous, next.Ref, advice)
	case err != nil && r.Mode == mode.Apply:
		const message = "%s: %s leaves the manifest, %s may start empty, and the test for data has failed (%v); %s"
		return fmt.Sprintf(message, next.Pos, previous, next.Ref, err, advice)
	}
	return ""
}
