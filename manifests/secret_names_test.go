package manifests_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func TestEntriesOfSecretsThatHideNothing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ entry, note, problem string }{
		{entry: "TOKEN"},
		{entry: "${var.name}"},
		{entry: "${env.STAGE}_TOKEN"},
		{entry: `${env.STAGE + "_TOKEN"}`},
		{entry: "${env.DOLLAR}${env.STAGE}"}, // evaluates to $hunter2TEST: matching that text would put the secret into the hint
		{entry: "${TOKEN}", note: `"${TOKEN}" does not hide that variable`},
		{entry: "A=${env.TOKEN}", problem: `"A=${env.TOKEN}" is no name of a variable`},
		{entry: "$TOKEN", note: `"$TOKEN" does not hide that variable`},
		{entry: "${env.TOKEN}", note: `"${env.TOKEN}" does not hide that variable`},
		{entry: "${env.PADDED}", problem: `"${env.PADDED}" is no name of a variable`},
	} {
		src := source("vars: {name: TOKEN}\nsecrets: ['" + c.entry + "']\nresources: [probe: [x: {any: '${var.name}'}]]\n")
		src.Environ = []string{"STAGE=TEST", "TOKEN=hunter2", "PADDED=hunter2==", "DOLLAR=$hunter2"}
		_, problems, warnings := manifests.Load(src, []model.Type{fillingType})
		var note, problem string
		for _, w := range warnings {
			if !w.Note {
				t.Errorf("%s: %s fails --strict", c.entry, w)
			}
			if want := "write the name only: TOKEN"; w.Suggestion != want {
				t.Errorf("%s: got the suggestion %q, want %q", c.entry, w.Suggestion, want)
			}
			note += w.Message
		}
		for _, p := range problems {
			problem += p.Message
		}
		if note != c.note || problem != c.problem {
			t.Errorf("%s: got note %q and problem %q, want %q and %q", c.entry, note, problem, c.note, c.problem)
		}
	}
}
