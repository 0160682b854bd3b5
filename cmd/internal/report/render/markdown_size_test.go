package render_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

func TestMarkdownIsCutOnlyNearItsLimit(t *testing.T) {
	for files, wantCut := range map[int]bool{50: false, 100: true} {
		r := model.Report{Mode: "plan"}
		for n := range files {
			o := model.ResourceReport{
				Status: model.WouldRun, Diff: strings.Repeat("+a line\n", 120),
				ID: fmt.Sprint("file#f", n),
			}
			r.Resources = append(r.Resources, o)
		}
		text := string(render.Markdown([]model.Report{r}, render.Options{}))
		if isCut := strings.Contains(text, "was cut"); isCut != wantCut || len(text) < 50_000 || len(text) > 60_000 {
			t.Errorf("%d files: %d bytes, cut: %v", files, len(text), isCut)
		}
		if named := strings.Count(text, "file#f"); named != files {
			t.Errorf("%d of %d files are named", named, files)
		}
	}
}
