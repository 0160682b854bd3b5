package render_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

func TestSlowestResources(t *testing.T) {
	const five = "slowest resources:\n    1.2s  exec#c (0.2s to decide)\n    0.5s  exec#f\n    30ms  exec#b\n    30ms  exec#d\n     2ms  exec#g\n"
	seven := [][2]int64{{0, 0}, {30, 0}, {200, 1000}, {30, 0}, {1, 0}, {0, 500}, {2, 0}}
	for name, c := range map[string]struct {
		runMS     int64
		times     [][2]int64 // to decide, and to act
		isVerbose bool
		want      string
	}{
		"a slow run":            {1001, seven, true, five},
		"few took any time":     {1001, seven[:2], true, "slowest resources:\n    30ms  exec#b\n"},
		"no resource took time": {1001, seven[:1], true, ""},
		"one second":            {1000, seven, true, ""},
		"without -v":            {1001, seven, false, ""},
	} {
		r := model.Report{Mode: "apply", Host: "web1", DurationMS: c.runMS}
		for i, ms := range c.times {
			o := model.ResourceReport{
				Status: model.Stable, CheckMS: ms[0], DurationMS: ms[1],
				ID: "exec#" + string(rune('a'+i)),
			}
			r.Resources = append(r.Resources, o)
		}
		opts := render.Options{Verbose: c.isVerbose}
		for _, text := range []string{string(render.Text([]model.Report{r}, opts)), string(render.HostsText([]runinfo.HostRun{{Report: r}}, opts))} {
			if !strings.Contains(text, c.want) || strings.Count(text, "s  exec#") != strings.Count(c.want, "exec#") {
				t.Errorf("%s: got\n%swant\n%s", name, text, c.want)
			}
		}
	}
}
