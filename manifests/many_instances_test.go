package manifests_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model/budget"
)

// cron has the most expensive checks of the library. A tenth of the budget has to be enough for a tenth of 10,000 jobs.
func TestInstancesShareTheirCompiledCode(t *testing.T) {
	t.Parallel()
	const jobs = 1000
	var text strings.Builder
	text.WriteString("resources:\n- cron:\n")
	for n := range jobs {
		fmt.Fprintf(&text, "  - job%d: {schedule: '%d 2 * * mon-fri', command: backup, environment: {V%[1]d: x}}\n", n, n%60)
	}
	src, types := project(text.String(), nil, nil)
	src.Folders.Library, src.Budget = os.DirFS("../resources/servers/library/types"), new(budget.Budget)
	src.Budget.Spend(budget.TextBytes, 256<<20/10*9)
	if m, problems, _ := manifests.Load(src, types); m == nil || len(m.Resources) != jobs {
		t.Fatalf("%d jobs do not load: %v", jobs, problems)
	}
}
