package rolevars_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests/internal/ansible/rolevars"
)

func TestTheDirectoryDecidesTheRank(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]rolevars.Rank{
		"defaults/main.yml": rolevars.Default, "vars.yml": rolevars.Default, "vars/web/defaults/main.yml": rolevars.Default, "group_vars/all.yml": rolevars.Default,
		"vars/main.yml": rolevars.Vars, "../web/vars/main/a.yml": rolevars.Vars, "vars/Debian.yml": rolevars.Included, "vars/os/main.yml": rolevars.Included,
	} {
		if got := rolevars.RankOf(path); got != want {
			t.Errorf("%s: got %d, want %d", path, got, want)
		}
	}
}

// The play is first, parent and last. parent uses child, which uses grandchild.
func TestWhoseValueARoleSees(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rank rolevars.Rank
		have []string
		want string // the role whose value child sees
	}{
		{rolevars.Default, []string{"first", "last"}, "last"},
		{rolevars.Default, []string{"child", "parent", "last"}, "child"},
		{rolevars.Default, []string{"grandchild", "last"}, "grandchild"},
		{rolevars.Default, []string{"grandchild", "parent"}, "parent"},
		{rolevars.Vars, []string{"grandchild", "parent"}, "grandchild"},
		{rolevars.Vars, []string{"parent", "last"}, "parent"},
		{rolevars.Included, []string{"first", "grandchild", "last"}, "grandchild"},
		{rolevars.Included, []string{"parent", "last"}, ""},
	} {
		roles := map[string]*rolevars.Role[string]{"first": {}, "parent": {}, "child": {}, "grandchild": {}, "last": {}}
		roles["parent"].Uses, roles["child"].Uses = []*rolevars.Role[string]{roles["child"]}, []*rolevars.Role[string]{roles["grandchild"]}
		for _, name := range c.have {
			roles[name].Set(c.rank, "x", name)
		}
		all := []*rolevars.Role[string]{roles["first"], roles["parent"], roles["last"]}
		rolevars.Join(all, all)
		if got, _, _ := roles["child"].Find("x"); got != c.want {
			t.Errorf("rank %d in %v: got %q, want %q", c.rank, c.have, got, c.want)
		}
	}
}
