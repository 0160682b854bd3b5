//go:build unix

package docs

import (
	"fmt"
	"os/exec"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/tier"
)

// The page cannot show this as a console block, because the server runs until a signal.
func TestServerOfTheTaskGuideAllowsABuild(t *testing.T) {
	tier.RequireLong(t, "it waits for Python to start a server")
	t.Parallel()
	w, err := newDocWorld(makeRoot(t))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := exec.LookPath("curl"); err != nil || w.python == "" {
		t.Skip("needs curl and python3")
	}
	defer w.limit()()
	if err := w.put("settle.yaml", findBlock(t, "tasks.md", "name: website").text); err != nil {
		t.Fatal(err)
	}
	const script = `mkdir pages && echo Hello >pages/home.txt
		settle task serve --var port=%[1]d & server=$!
		fetch() { curl -fsS --retry 200 --retry-delay 1 --retry-connrefused http://127.0.0.1:%[1]d/; }
		test "$(fetch)" = Hello
		echo Changed >pages/home.txt
		settle task build
		test "$(fetch)" = Changed
		kill $server
		wait $server || test $? = 143`
	if err := w.ends("sh", "-euxc", fmt.Sprintf(script, loopback.Port(t))); err != nil {
		t.Fatal(err)
	}
}
