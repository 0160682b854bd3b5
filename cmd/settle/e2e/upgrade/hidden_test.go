//go:build linux

package upgrade

import (
	"testing"
)

// eachHiddenFolder runs a test on commands whose inputs have hidden files, in a git checkout and outside git. The test gets
// the beginning of a command line, which enters the folder.
func eachHiddenFolder(t *testing.T, test func(s site, enter string)) {
	t.Helper()
	eachReleaseWith(t, "hidden", func(s site) {
		for _, dir := range []string{"hidden", "hidden-no-git"} {
			s.Run(dir, func(t *testing.T) {
				test(site{t, s.release, s.dir}, "cd "+dir+" && ")
			})
		}
	})
}

func TestHiddenInputsRunNoCommandAgain(t *testing.T) {
	eachHiddenFolder(t, func(s site, enter string) {
		recorded := s.run(0, enter+"cat log")
		for _, command := range []string{"plan", "apply", "apply"} { // the second apply reads what the first has stored
			s.run(0, enter+"settle "+command+" --detailed-exitcode built.yaml")
		}
		s.wantOutput(enter+"cat log", recorded)
	})
}

// The edits precede the first apply, which therefore must not accept the present files as the recorded inputs.
func TestTheDigestsOfHiddenInputsAreKnown(t *testing.T) {
	for file, want := range map[string]string{
		"src/main.c":   "build-directory\nbuild-tree\ndirectory\nsuffix\ntree\nvisible\n",
		"src/.tracked": "build-directory\nbuild-tree\ndirectory\ndotted\ntree\n",
	} {
		t.Run(file, func(t *testing.T) {
			eachHiddenFolder(t, func(s site, enter string) {
				s.run(0, enter+"rm log && echo 2 >"+file+" && settle apply built.yaml")
				s.wantOutput(enter+"LC_ALL=C sort log", want)
			})
		})
	}
}

func TestAHoldWithHiddenInputsStays(t *testing.T) {
	eachHiddenFolder(t, func(s site, enter string) {
		for range 2 { // the second apply reads what the first has stored
			s.wantMention(1, enter+"settle apply held.yaml --var version=2", "held: exec#deploy")
		}
		s.run(0, enter+"settle apply held.yaml --var version=3")
		s.wantOutput(enter+"cat held.log", "1\n2\n3\n")
	})
}

// 0.12 did not count these files, so the first apply stores them.
func TestNewlyCountedHiddenFilesCountAfterTheFirstApply(t *testing.T) {
	eachHiddenFolder(t, func(s site, enter string) {
		s.run(0, enter+"settle apply --detailed-exitcode built.yaml")
		s.run(0, enter+"rm log && echo 2 | tee src/.ignored src/.config/tracked.c && settle apply built.yaml")
		s.wantOutput(enter+"LC_ALL=C sort log", "build-directory\nbuild-tree\ndirectory\ndotted\ntree\n")
	})
}
