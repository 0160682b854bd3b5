package passwd

import (
	"fmt"
	"testing"
)

func TestAChosenIDIsNoneThatIsDeclared(t *testing.T) {
	set := func(ids []int64) map[int64]bool {
		all := map[int64]bool{}
		for _, id := range ids {
			all[id] = true
		}
		return all
	}
	for name, c := range map[string]struct {
		system             bool
		used, kept         []int64
		preferred          *uint32
		want, lowest, most uint32 // the range of the flags; 0 without flags
	}{
		"nothing is declared":              {used: []int64{5, 110, 900}, want: 111},
		"upwards":                          {used: []int64{110}, kept: []int64{111, 150}, want: 112, lowest: 112, most: 149},
		"downwards":                        {system: true, used: []int64{199}, kept: []int64{198}, want: 197, lowest: 100, most: 197},
		"a gap after the end":              {used: []int64{100, 199}, kept: []int64{101}, want: 102, lowest: 102, most: 198},
		"a gap before the beginning":       {system: true, used: []int64{100}, kept: []int64{199}, want: 198, lowest: 101, most: 198},
		"the uid as the gid":               {used: []int64{150}, kept: []int64{151}, preferred: new(uint32(120)), want: 120, lowest: 120, most: 149},
		"a uid outside of the range":       {used: []int64{110}, kept: []int64{111}, preferred: new(uint32(900)), want: 112, lowest: 112, most: 199},
		"a low uid that is a declared gid": {system: true, kept: []int64{50}, preferred: new(uint32(50)), want: 49, lowest: 1, most: 49},
	} {
		want := "[]"
		if c.most > 0 {
			want = fmt.Sprintf("[--key ID_MIN=%d --key ID_MAX=%d]", c.lowest, c.most)
		}
		p := pool{key: "ID", low: 100, high: 199, system: c.system, used: set(c.used), kept: set(c.kept)}
		if id, flags := p.choose(c.preferred); id != c.want || fmt.Sprint(flags) != want {
			t.Errorf("%s: got %d %v, want %d %s", name, id, flags, c.want, want)
		}
	}
}
