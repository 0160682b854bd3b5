package expressions_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests/internal/expressions"
)

func TestFindUnsetInScript(t *testing.T) {
	names := expressions.Names{IsDeclared: func(name string) bool { return name == "old" }}
	for script, want := range map[string]bool{
		`rm -rf rel/${old} ${old}`:                       true,
		`echo "it's ${old}, isn't it"`:                   true,
		"# don't keep it\nrm ${old} 'a'":                 true,
		`clean --old=${old}`:                             true,
		`bold=1; rm ${old}`:                              true,
		`for f in old; do rm ${old}; done`:               true,
		`echo "removing old=${old}"; make old=${old}`:    true,
		"# look for old releases\nrm ${old}":             true,
		"set -e\nif true; then a=1 old=2; fi; rm ${old}": false,
		`ls | while IFS= read old; do rm ${old}; done`:   false,
		`rm ${other}`:                                    false,
		`rm ${old:?} ${old:-1}`:                          false,
		`echo '${old}' \${old} "\${old}"`:                false,
		`true # ${old}`:                                  false,
		`old=$(cat a); rm ${old}`:                        false,
		`export old=1; rm ${old}`:                        false,
		`: ${old:=1}; rm ${old}`:                         false,
		`for old in a b; do rm ${old}; done`:             false,
		`read -r new old <versions; rm ${old}`:           false,
		"cat <<EOF\nit's ${old}\nEOF":                    true,
		"cat <<'EOF'\n${old}\nEOF":                       false,
		`echo $old ${#old}`:                              false,
		`export a="x y" old=1; rm ${old}`:                false,
		`printf -v old x; rm ${old}`:                     false,
		`: $((old = 1)); rm ${old}`:                      false,
		`sh -c 'rm ${old}'`:                              true,
		`sh -c true; envsubst '${old}'`:                  false,
		`rm ${old} (`:                                    false,
	} {
		if got := names.FindUnsetInScript(script, true); (len(got) == 1) != want {
			t.Errorf("%s: found %q", script, got)
		}
	}
}

func TestFindUnsetInScriptWithoutShell(t *testing.T) {
	names := expressions.Names{IsDeclared: func(name string) bool { return name == "old" }}
	for line, want := range map[string]bool{
		`echo ${old}`: false,
		`sh ${old}`:   false,
		`sudo /bin/bash -eo pipefail -c 'rm ${old}'`: true,
		`sh -c "rm ${old}"`:                          true,
		`sh -c "old=1; rm ${old}"`:                   false,
		`env old=1 sh -c 'rm ${old}'`:                false,
		`echo ${old} sh -c`:                          false,
	} {
		if got := names.FindUnsetInScript(line, false); (len(got) == 1) != want {
			t.Errorf("%s: found %q", line, got)
		}
	}
}
