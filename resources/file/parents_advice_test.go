package file

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// same_parents does not change existing directories, so it is no advice once an apply has created them.
func TestOnlyAPlanAdvisesSameParents(t *testing.T) {
	f := &file{w: &world{}, owner: "settle-ana"}
	f.w.Disk.Real = filepath.Clean
	var outcomes model.Outcomes
	outcomes.Add("user#ana", true, []model.Outcome{{Object: model.UserObject(f.owner), Values: map[string]string{"home": "/home/ana"}}})
	for isPlan, want := range map[bool]string{
		true:  "there; set same_parents: true on this resource, or declare each directory with its owner",
		false: "there; declare each directory with its owner",
	} {
		notes := f.noteParentsOfRoot(outcomes.PlannedState(), []string{"/home/ana/.config"}, isPlan)
		if len(notes) != 1 || !strings.HasSuffix(notes[0], want) {
			t.Errorf("got %q, want the ending %q", notes, want)
		}
	}
}
