package survey

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestAWebServerReloadsUnlessAFileNeedsARestart(t *testing.T) {
	for name, reloads := range map[string]bool{
		"/etc/nginx/sites-available/shop":                 true,
		"/etc/default/nginx":                              false,
		"/etc/systemd/system/nginx.service.d/limits.conf": false,
	} {
		s := &survey{byObject: map[model.Object]*finding{}}
		service := s.add(model.UnitObject("nginx.service"), model.Ref{}, model.FoundChanged, "")
		s.add(model.PathObject(name), model.Ref{}, model.FoundNew, "").notifies = []model.Object{service.object}
		s.chooseReloads()
		if got := service.drafts[0].Settings; (len(got) == 1) != reloads {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
