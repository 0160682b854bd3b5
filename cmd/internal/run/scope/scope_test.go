package scope_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
)

func TestAwaitBeforeHook(t *testing.T) {
	answer := func(isOpen bool) func(context.Context) bool {
		return func(context.Context) bool { return isOpen }
	}
	for _, c := range []struct {
		name string
		run  *scope.Run
		want error
	}{
		{"a local run has no hook", &scope.Run{}, nil},
		{"the command before has succeeded", &scope.Run{BeforeHook: answer(true)}, nil},
		{"it has failed", &scope.Run{BeforeHook: answer(false)}, scope.ErrBeforeHookFailed},
		{"a plan does not ask", &scope.Run{BeforeHook: answer(false), IsPlan: true}, nil},
	} {
		if got := c.run.AwaitBeforeHook(t.Context()); !errors.Is(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestANoteHidesTheSecretsThatAreKnownByNow(t *testing.T) {
	run := &scope.Run{Project: &scope.Project{Loaded: new(project.Loaded).WithSecrets([]string{"hunter2"})}}
	run.Note("a hunter2", "b hunter2")
	run.Alert("c hunter2", "")
	want := model.Problems{
		{Message: "a ***", Suggestion: "b ***", Note: true},
		{Message: "c ***", Note: true, IsAlert: true},
	}
	if got := run.Report().Warnings; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
