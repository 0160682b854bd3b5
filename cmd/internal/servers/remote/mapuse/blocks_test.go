package mapuse

import "testing"

func TestRateForEach(t *testing.T) {
	for condition, want := range map[string]Reach{
		"each.key == inventory_hostname":                       None,
		"each.key is defined":                                  Looped,
		"host.stage == 'prod'":                                 Looped,
		"inventory_hostname == 'db1' and host.stage == 'prod'": Computed,
		"hub is defined":                                       Computed,
	} {
		before := "{% if " + condition + " %}{{ "
		if got := rateForEach(before+"each.value.private }}{% endif %}", len(before)); got != want {
			t.Errorf("%s: got %v, want %v", condition, got, want)
		}
	}
}
