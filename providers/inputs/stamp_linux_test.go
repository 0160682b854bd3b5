package inputs

import "testing"

func TestFilesOfTheKernelHaveNoStamp(t *testing.T) {
	if got, state, _, err := inspect("/proc/uptime"); got != (stamp{}) || state != isFile || err != nil {
		t.Errorf("got %+v, %v, %v: a later run would not read the file again", got, state, err)
	}
}
