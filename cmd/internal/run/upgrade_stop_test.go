package run

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestUpgradeStep(t *testing.T) {
	for _, c := range []struct {
		name string
		run  upgrade
		want upgradeStep
	}{
		{"the first apply after the upgrade", upgrade{}, stopUpgrade},
		{"a new state", upgrade{isNewState: true}, acceptUpgrade},
		{"a task that creates the state", upgrade{isNewState: true, isPartial: true}, acceptUpgrade},
		{"the key", upgrade{declaresEdition: true}, acceptUpgrade},
		{"a task of a manifest with the key", upgrade{declaresEdition: true, isPartial: true}, ignoreUpgrade},
		{"local commands and files", upgrade{isPlain: true}, acceptUpgrade},
		{"a task of local commands", upgrade{isPlain: true, isPartial: true}, ignoreUpgrade},
		{"a task with other resources", upgrade{isPartial: true}, stopUpgrade},
		{"a reviewed plan", upgrade{isReviewed: true}, reviewUpgrade},
		{"a reviewed plan of a part", upgrade{isReviewed: true, isPartial: true}, stopUpgrade},
		{"a plan that needs no review", upgrade{isReviewed: true, isPlain: true}, acceptUpgrade},
	} {
		if got := c.run.decide(); got != c.want {
			t.Errorf("%s: got step %d, want %d", c.name, got, c.want)
		}
	}
}

func TestPlainResources(t *testing.T) {
	for _, c := range []struct {
		name     string
		resource model.Resource
		want     bool
	}{
		{"a command", model.Resource{Type: "exec"}, true},
		{"a provision", model.Resource{Type: "provision"}, true},
		{"a file", model.Resource{Type: "file"}, true},
		{
			"a file from Jinja",
			model.Resource{Type: "file", Origin: model.Origin{HasJinja: true}},
			false,
		},
		{
			"a command of a role",
			model.Resource{Type: "exec", Origin: model.Origin{Instances: []string{"app#shop"}}},
			false,
		},
		{"a user", model.Resource{Type: "user"}, false},
	} {
		if got := isPlainResource(&c.resource); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}
