//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// eachReleaseWithPipeline is eachRelease for the releases since 0.8, whose holds have digests.
func eachReleaseWithPipeline(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("pipeline") {
			s.Skip("no pipeline is recorded for this release")
		}
		test(s)
	})
}

func TestAnUndoneReleaseStaysHeldUntilItsInputChanges(t *testing.T) {
	eachReleaseWithPipeline(t, func(s site) {
		if out := s.run(1, "settle apply pipeline/held.yaml"); !strings.Contains(out, "held: exec#release") {
			s.Errorf("the release is not held:\n%s", out)
		}
		s.wantOutput("cat pipeline/live", "good\n")
		s.run(0, "echo good again >pipeline/source && settle apply pipeline/held.yaml")
		s.wantOutput("cat pipeline/live", "good again\n")
	})
}
