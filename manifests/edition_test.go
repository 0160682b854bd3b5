package manifests_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func TestEdition3OfAManifestHoldsInsideItsTypes(t *testing.T) {
	t.Parallel()
	heads := []string{"", "edition: 1\n", "edition: 2\n", "edition: 3\n"}
	inTypes := map[int][]int{1: {2, 1, 2, 2}, 2: {2, 1, 2, 2}, 3: {3, 3, 3, 3}} // by the manifest's edition, for each head
	for edition, wanted := range inTypes {
		for i, head := range heads {
			src, types := project(fmt.Sprintf("edition: %d\ninclude: part.yaml\nresources: [probe: [a: {place: manifest}], own: [a: {}]]", edition),
				map[string]string{
					"part.yaml":           "- probe: [b: {place: included}]",
					"types/own/type.yaml": head + "resources: [probe: [c: {place: project}], shipped: [a: {}]]",
				},
				map[string]string{"shipped/type.yaml": head + "resources: [probe: [d: {place: library}]]"})
			got := map[string]int{}
			types = append(types, model.Type{
				Name: "probe", Properties: []model.Property{{Name: "place", Kind: model.Line}},
				Decode: func(b *model.Body) model.Spec {
					got[b.Text("place")] = b.Edition
					return nil
				},
			})
			m, problems, _ := manifests.Load(src, types)
			want := map[string]int{"manifest": edition, "included": edition, "project": wanted[i], "library": wanted[i]}
			if m == nil || m.Edition != edition || !maps.Equal(got, want) {
				t.Errorf("manifest of edition %d, types with %q: got %v, want %v; %v", edition, head, got, want, problems)
			}
		}
	}
}
