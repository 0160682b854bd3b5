package play_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests/internal/play"
)

func TestTheDirectoryDecidesTheRank(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]play.Rank{
		"defaults/main.yml": play.Default, "vars.yml": play.Default, "vars/web/defaults/main.yml": play.Default, "group_vars/all.yml": play.Default,
		"vars/main.yml": play.Vars, "../web/vars/main/a.yml": play.Vars, "vars/Debian.yml": play.Included, "vars/os/main.yml": play.Included,
	} {
		if got := play.RankOf(path); got != want {
			t.Errorf("%s: got %d, want %d", path, got, want)
		}
	}
}

// The play is first, parent and last. parent uses child, which uses grandchild.
func TestWhoseValueARoleSees(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rank play.Rank
		have []string
		want string // the role whose value child sees
	}{
		{play.Default, []string{"first", "last"}, "last"},
		{play.Default, []string{"child", "parent", "last"}, "child"},
		{play.Default, []string{"grandchild", "last"}, "grandchild"},
		{play.Default, []string{"grandchild", "parent"}, "parent"},
		{play.Vars, []string{"grandchild", "parent"}, "grandchild"},
		{play.Vars, []string{"parent", "last"}, "parent"},
		{play.Included, []string{"first", "grandchild", "last"}, "grandchild"},
		{play.Included, []string{"parent", "last"}, ""},
	} {
		roles := map[string]*play.Role[string]{"first": {}, "parent": {}, "child": {}, "grandchild": {}, "last": {}}
		roles["parent"].Uses, roles["child"].Uses = []*play.Role[string]{roles["child"]}, []*play.Role[string]{roles["grandchild"]}
		for _, name := range c.have {
			roles[name].Set(c.rank, "x", name)
		}
		all := []*play.Role[string]{roles["first"], roles["parent"], roles["last"]}
		play.Join(all, all)
		if got, _, _ := roles["child"].Find("x"); got != c.want {
			t.Errorf("rank %d in %v: got %q, want %q", c.rank, c.have, got, c.want)
		}
	}
}
