//go:build linux || darwin

package exec_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestInteractiveRefusesWhatItWouldIgnore(t *testing.T) {
	for _, tc := range []struct{ defaults, own, want string }{
		{own: "stdin: yes", want: "cannot have stdin"},
		{own: "sensitive: true", want: "cannot have sensitive"},
		{own: "logoutput: true", want: "cannot have logoutput"},
		{own: "user: nobody", want: "cannot have user"},
		{own: "group: daemon", want: "cannot have group"},
		{defaults: "sensitive: true", want: "cannot have sensitive, which it gets from defaults"},
		{defaults: "user: nobody", want: "cannot have user, which it gets from defaults"},
		{defaults: "group: daemon", want: "cannot have group, which it gets from defaults"},
		{defaults: "interactive: true", own: "stdin: yes", want: "cannot have stdin"},
		{defaults: "sensitive: true", own: "sensitive: false"},
		{defaults: "logoutput: true"},
	} {
		manifest := "defaults: {exec: {" + tc.defaults + "}}\nresources:\n" + oneExec("command: login, interactive: true, "+tc.own)
		problems := newWorkdir(t).read(manifest).Problems
		if (len(problems) == 0) != (tc.want == "") || !strings.Contains(fmt.Sprint(problems), tc.want) {
			t.Errorf("defaults {%s} and {%s}: got %v, want %q", tc.defaults, tc.own, problems, tc.want)
		}
	}
}
