package redact_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/redact"
)

func TestAPartlyHiddenSecretIsHiddenWhole(t *testing.T) {
	var s redact.Set
	s.Add("deploy:0a1b2c3d@registry")
	for text, want := range map[string]string{
		"as ***:0a1b2c3d@registry.": "as ***.",
		"deploy:***@registry":       "***",
		"***:0a1b2c3d@***":          "******",
		"?u=***%3A0a1b2c3d&a":       "?u=***&a",
		"deploy *** to registry":    "deploy *** to registry",
	} {
		if got := s.Redact(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestValuesAddedOneByOneCostLittle(t *testing.T) {
	name := func(i int) string { return fmt.Sprintf("token-%d-end", i) }
	count := func(values int) float64 {
		return testing.AllocsPerRun(1, func() {
			var s redact.Set
			for i := range values {
				s.Add(name(i))
				text := name(i/2) + " " + name(i)
				if got := s.Redact(text) + "," + string(s.Stream()([]byte(text), true)); got != "*** ***,*** ***" {
					t.Fatalf("%q becomes %q", text, got)
				}
			}
		})
	}
	if few, many := count(50), count(200); many > 8*few {
		t.Errorf("50 values take %.0f allocations, and 200 take %.0f", few, many)
	}
}

func TestSecretFields(t *testing.T) {
	secrets := []string{
		`{"user": "ana", "password": "a", "private_key": "b", "private_key_id": "id", "token_uri": "url"}`,
		`[{"clientSecret": "c", "auths": {"host": {"auth": "dXNlcjpwYXNz"}}, "auth": "basic", "token": {"type": "bearer"}}]`,
		`{password: no JSON}`,
	}
	fields := []string{"a", "b", "c", "dXNlcjpwYXNz"}
	if got, want := redact.WithFields(secrets), slices.Concat(fields, secrets); !slices.Equal(got, want) {
		t.Errorf("WithFields returns %q, want %q", got, want)
	}
	var added []string
	s := redact.Set{OnAdd: func(values []string) { added = values }}
	s.AddFields(secrets)
	if !slices.Equal(added, fields) {
		t.Errorf("AddFields adds %q, want %q", added, fields)
	}
}

func TestRedactDataKeepsIDs(t *testing.T) {
	var s redact.Set
	s.Add("shop-production")
	rows := []struct{ ID, Description string }{{"exec#shop-production", "for shop-production"}}
	if s.RedactData(&rows); rows[0].ID != "exec#shop-production" || rows[0].Description != "for ***" {
		t.Errorf("got %q", rows)
	}
}
