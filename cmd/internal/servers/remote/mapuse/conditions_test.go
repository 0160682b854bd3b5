package mapuse

import (
	"testing"

	"github.com/settle-cm/settle/manifests/outside"
)

func TestRateForEach(t *testing.T) {
	for condition, want := range map[string]Reach{
		"each.key == inventory_hostname":                       None,
		"each.key is defined":                                  Looped,
		"host.stage == 'prod'":                                 Computed,
		"inventory_hostname == 'db1' and host.stage == 'prod'": Computed,
		"hub is defined":                                       Computed,
	} {
		before := "{% if " + condition + " %}{{ "
		if got := rateForEach(before+"each.value.private }}{% endif %}", len(before)); got != want {
			t.Errorf("%s: got %v, want %v", condition, got, want)
		}
	}
}

func TestALoopCountsOnlyInTheOwnTemplateOfAResource(t *testing.T) {
	for text, want := range map[string]Reach{
		"loop.j2": Looped,
		"{% if is_hub %}{% include 'loop.j2' %}{% endif %}":             Computed,
		"{% include 'loop.j2' if is_hub else 'none.j2' %}":              Computed,
		"{% if is_hub %}{{ lookup('template', 'loop.j2') }}{% endif %}": Computed,
	} {
		uses := Find("keys", []outside.Passage{
			{File: "settle.yaml", Line: 1, Text: text},
			{File: "loop.j2", Text: "{% for p in keys.values() %}{{ p.private }}{% endfor %}"},
		})
		if len(uses) != 1 || uses[0].Reach([]Key{{Name: "web2", IsForeign: true}, {Name: "private"}}) != want {
			t.Errorf("%s: got %v, want the reach %d", text, uses, want)
		}
	}
}
