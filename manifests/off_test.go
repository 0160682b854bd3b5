package manifests_test

import (
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func TestResourceNamesTheCauseThatTurnsItOff(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"inner.yaml":           "resources: [exec: [a: {command: 'true', when: 'false'}]]",
		"outer.yaml":           "include: [inner.yaml]",
		"types/job/type.yaml":  "resources: [exec: [run: {command: 'true'}]]",
		"types/jobs/type.yaml": "resources: [job: [one: {}]]",
	}
	byEnv := model.OffCause{Property: "when", Condition: `env.CI == ""`, NamesEnv: true}
	for _, tt := range []struct {
		name, text string
		want       model.OffCause
	}{
		{name: "a resource that is on", text: `resources: [exec: [a: {command: 'true', when: 'env.CI != ""'}]]`},
		{"its own when", `resources: [exec: [a: {command: 'true', when: 'env.CI  ==  ""'}]]`, byEnv},
		{"the when of its include, before its own", `include: [{file: inner.yaml, when: 'env.CI == ""'}]`, byEnv},
		{"the when of an include further out", `include: [{file: outer.yaml, when: 'env.CI == ""'}]`, byEnv},
		{"the when of its instance", `resources: [job: [a: {when: 'env.CI == ""'}]]`, byEnv},
		{"the when of an instance further out", `resources: [jobs: [a: {when: 'env.CI == ""'}]]`, byEnv},
		{
			"a control of CCM that looks into the environment",
			`ccm: {resources: [exec: [a: {command: 'true', control: {unless: 'lookup("environ.CI") == "true"'}}]]}`,
			model.OffCause{Property: "control.unless", Condition: `lookup("environ.CI") == "true"`, NamesEnv: true},
		},
		{
			"a control of CCM that has the environment as a map",
			`ccm: {resources: [exec: [a: {command: 'true', control: {if: 'Environ.CI == ""'}}]]}`,
			model.OffCause{Property: "control.if", Condition: `Environ.CI == ""`, NamesEnv: true},
		},
		{
			"a variable that is called env",
			`{vars: {env: test}, resources: [exec: [a: {command: 'true', when: 'var.env == "live"'}]]}`,
			model.OffCause{Property: "when", Condition: `var.env == "live"`},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			src, types := project(tt.text, files, nil)
			src.Environ = []string{"CI=true"}
			m, problems, _ := manifests.Load(src, types)
			if m == nil {
				t.Fatal(problems)
			}
			if got := m.Resources[0].OffCause(); got != tt.want {
				t.Errorf("got %+v, want %+v", got, tt.want)
			}
		})
	}
}
