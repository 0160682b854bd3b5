package redact_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

func TestCollectMasks(t *testing.T) {
	for _, c := range []struct {
		name, output, want string
		masks              []string
	}{
		{"a mask", "::add-mask::token\nuse token\n", "::add-mask::***\nuse ***\n", []string{"token"}},
		{"indented, with CRLF", "  ::add-mask::a token \r\na token", "  ::add-mask::*** \r\n***", []string{"a token"}},
		{"without a line end", "::add-mask::token", "::add-mask::***", []string{"token"}},
		{"twice", "::add-mask::token\n::add-mask::token\n", "::add-mask::***\n::add-mask::***\n", []string{"token"}},
		{"encoded lines", "::add-mask::first%0Asecond\nsecond\n", "::add-mask::***\n***\n", []string{"first\nsecond", "first%0Asecond"}},
		{
			"a PEM block", "::add-mask::-----BEGIN A-----\nc2Vj\r\n\ncmV0\n-----END A-----\ndone\ncmV0\n",
			"::add-mask::***\n***\r\n\n***\n-----END A-----\ndone\n***\n",
			[]string{"-----BEGIN A-----", "c2Vj", "cmV0"},
		},
		{
			"two PEM blocks", "::add-mask::-----BEGIN A-----\nc2Vj\n-----END A-----\n-----BEGIN B-----\ncmV0\n-----END B-----\n",
			"::add-mask::***\n***\n-----END A-----\n-----BEGIN B-----\n***\n-----END B-----\n",
			[]string{"-----BEGIN A-----", "c2Vj", "cmV0"},
		},
		{
			"a PEM block without an end", "::add-mask::-----BEGIN A-----\nno key\ndone\n",
			"::add-mask::***\nno key\ndone\n",
			[]string{"-----BEGIN A-----"},
		},
		{"after an unfinished line", "login... ::add-mask::token\n", "login... ::add-mask::***\n", []string{"token"}},
		{"in source code", "echo \"::add-mask::$token\"\n", "echo \"::add-mask::$token\"\n", nil},
		{"in prose", "use ::add-mask:: to hide it\n", "use ::add-mask:: to hide it\n", nil},
		{"in colour", "\x1b[32m::add-mask::token\x1b[0m\ntoken\n", "\x1b[32m::add-mask::***\x1b[0m\n***\n", []string{"token"}},
		{"after a reset", "\x1b(B\x1b[m::add-mask::a token\n", "\x1b(B\x1b[m::add-mask::***\n", []string{"a token"}},
		{"in upper case", "::ADD-Mask::token\ntoken\n", "::ADD-Mask::***\n***\n", []string{"token"}},
		{"with a property", "::add-mask a=b::to::ken\nto::ken\n", "::add-mask a=b::***\n***\n", []string{"to::ken"}},
		{"in brackets", "x ##[add-mask]a token\na token\n", "x ##[add-mask]***\n***\n", []string{"a token"}},
		{"another name", "a-b- ::add-masks::token\n", "a-b- ::add-masks::token\n", nil},
		{"empty", "::add-mask::\nnext\n", "::add-mask::\nnext\n", nil},
		{"too short to redact", "::add-mask::abc\n", "::add-mask::abc\n", []string{"abc"}},
		{"around a declared secret", "::add-mask::user:declared@host\nuser:declared@host\n", "::add-mask::***\n***\n", []string{"user:declared@host"}},
		{"inside a declared secret", "::add-mask::clare\ndeclared\n", "::add-mask::***\n***\n", []string{"clare"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			declared, _ := secret.New([]string{"declared"})
			for size := 1; size <= len(c.output); size++ {
				var masks []string
				set := &redact.Set{OnAdd: func(values []string) { masks = append(masks, values...) }}
				got := filterInChunks(set.CollectMasks(declared.Stream)(), c.output, size)
				if got != c.want || !slices.Equal(masks, c.masks) {
					t.Fatalf("in chunks of %d: got %q and the masks %q, want %q and %q", size, got, masks, c.want, c.masks)
				}
			}
		})
	}
}

func filterInChunks(filter func([]byte, bool) []byte, text string, size int) string {
	var out []byte
	for chunk := range slices.Chunk([]byte(text), size) {
		out = append(out, filter(chunk, false)...)
	}
	return string(append(out, filter(nil, true)...))
}

func TestALongLineIsNotHeldBackButStillRedacted(t *testing.T) {
	set := &redact.Set{}
	set.Add("token")
	filter, long := set.CollectMasks(nil)(), strings.Repeat("x", 64<<10)
	if got := string(filter([]byte(long+"tok"), false)); got != long {
		t.Fatalf("got %d bytes of the first chunk, want %d", len(got), len(long))
	}
	set.Add("other") // the filter is replaced while it holds half of a value
	if got := string(filter([]byte("en other\n"), false)); got != "*** ***\n" {
		t.Errorf("got %q", got)
	}
}

func TestListEnvironSecrets(t *testing.T) {
	for pair, isSecret := range map[string]bool{
		"NPM_TOKEN=123456789012":             true,
		"NPM_TOKEN=12345678901":              false,
		"NPM_TOKEN=äöüäöüäöüäö":              false,
		"TOKEN=123456=89012":                 true,
		"CLIENT_SECRET=123456789012":         true,
		"PGPASSWORD=123456789012":            true,
		"SETTLE_VAR_password=123456789012":   true,
		"X_API_KEY=123456789012":             true,
		"AWS_SECRET_ACCESS_KEY=123456789012": true,
		"APP_SECRET_KEY=123456789012":        true,
		"SSH_PRIVATE_KEY=123456789012":       true,
		"NPM_TOKEN=${{ secrets.TOKEN }}":     false,
		"CACHE_KEY=123456789012":             false,
		"TOKEN_FILE=/run/secrets/token":      false,
	} {
		if got := redact.ListEnvironSecrets([]string{pair}); (len(got) == 1) != isSecret {
			t.Errorf("%s: got %q", pair, got)
		}
	}
}

func TestCredentialsInVariablesAreHidden(t *testing.T) {
	for _, row := range []struct{ pair, text, want string }{
		{"DB=postgres://postgres:postgres@db/app", "postgres://postgres:postgres@db/x", "postgres://***@db/x"},
		{"DB=postgres://postgres:postgres@db/app", "OWNER TO postgres;", "OWNER TO postgres;"},
		{"DB=postgres://app:long-password-1@db/app", "app, long-password-1", "app, ***"},
		{"DB=postgres://app:only-letters-here@db/app", "only-letters-here", "only-letters-here"},
		{"DB=redis://:word@cache", "redis://:word@cache", "redis://***@cache"},
		{"DB=jdbc:mysql://db/app?user=app&password=word", "app?user=app&password=word", "app?user=app&password=***"},
		{"REPO=ssh://git@example.org/app", "ssh://git@example.org/app", "ssh://git@example.org/app"},
		{"IMAGE=docker://alpine:3@sha256:12", "docker://alpine:3@sha256:12", "docker://alpine:3@sha256:12"},
	} {
		var set redact.Set
		set.Add(redact.ListEnvironSecrets([]string{row.pair})...)
		if got := set.Redact(row.text); got != row.want {
			t.Errorf("%s: got %q, want %q", row.pair, got, row.want)
		}
	}
}

func TestRedactReportLeavesTheOriginal(t *testing.T) {
	const value = "the-token"
	problems, causes := []model.Problem{{Message: value}}, []model.Cause{{To: value}}
	resources := []model.ResourceReport{{Output: value, Guards: []model.GuardResult{{Command: value}}, Warnings: problems, Causes: causes}}
	report := model.Report{
		Error: value, Causes: causes, Problems: problems, Warnings: problems, Resources: resources,
		LeftBehind: []model.LeftBehind{{Kept: value}}, Checks: []model.CheckReport{{Reason: value}},
		Access: model.AccessRows{{Reason: value}}, Violations: model.Openings{{Reason: value}},
		Undo: &model.UndoReport{Resources: resources, Stayed: []model.Stayed{{Reason: value}}},
	}
	set := &redact.Set{}
	set.Add(value)
	before := encode(t, report)
	if got := encode(t, set.RedactReport(report)); got != strings.ReplaceAll(before, value, "***") {
		t.Errorf("the copy is %s", got)
	}
	if after := encode(t, report); after != before {
		t.Errorf("the original has changed to %s", after)
	}
}

func encode(t *testing.T, r model.Report) string {
	t.Helper()
	text, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestADiffWithAValueHidesItsRemovedLines(t *testing.T) {
	const head = "--- rc\n+++ rc\n@@ -1,3 +1,2 @@\n kept\n"
	set := &redact.Set{}
	set.Add("the-new-token")
	for diff, want := range map[string]string{
		"-auth=the-old-token\n--- a comment\n+auth=the-new-token\n": "-***\n-***\n+auth=***\n",
		"-port=1\n+port=2\n": "-port=1\n+port=2\n",
	} {
		if got := set.RedactResource(&model.ResourceReport{Diff: head + diff}).Diff; got != head+want {
			t.Errorf("got %q, want %q", got, head+want)
		}
	}
}

func TestPartsOfAValueAreRedacted(t *testing.T) {
	const mark = "\n... 900 bytes dropped ...\n"
	set := &redact.Set{}
	set.Add("npm_0123456789")
	for _, c := range []struct{ name, output, want string }{
		{"on both sides of the dropped middle", "a npm_012" + mark + "456789 b", "a ***" + mark + "*** b"},
		{"other words there", "a npm" + mark + "789 b", "a npm" + mark + "789 b"},
		{"shortened by a message", "got npm_0123…", "got ***…"},
	} {
		if got := set.RedactResource(&model.ResourceReport{Output: c.output, Truncated: true}).Output; got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
