package scripts

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/settle-cm/settle/testdata/tier"
)

// Ansible judges an imported site. On a busy machine it takes longer than scriptLimit.
func TestImportBesideAnsible(t *testing.T) {
	tier.RequireLong(t, "it runs Ansible three times")
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:                 filepath.Join(top, "testdata", "import"),
		RequireExplicitExec: true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": scriptExits},
		Setup: func(env *testscript.Env) error {
			home := filepath.Join(env.WorkDir, ".home")
			env.Setenv("HOME", home)
			env.Setenv("SETTLE_STATE_DIR", filepath.Join(env.WorkDir, ".state"))
			return os.Mkdir(home, 0o700)
		},
	})
}
