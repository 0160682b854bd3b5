package prune_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

func TestAKeyOfASecretUserIsOrphanedUnderADigest(t *testing.T) {
	object := model.Object{Kind: "authorized_key", Name: "s3cret SHA256:a"}
	key := resource("authorized_key#k", owns(object))
	ledger, journal := open(t, options(declared{key}, nil))
	if err := ledger.Confirm(&key, traces{trace(model.TraceCreated, object, "s3cret")}); err != nil {
		t.Fatal(err)
	}
	if len(journal.records) != 1 {
		t.Fatalf("got the records %q, want one", journal.take())
	}
	record := *journal.records[0]
	if text := journal.take(); strings.Contains(text, "s3cret") {
		t.Errorf("the record has the secret: %s", text)
	}
	account := made("user#s3cret", model.UserObject("s3cret"))
	account.Ends, record.After = true, []string{account.ID}
	disclosed := func(o *prune.Options) { o.Redact = func(text string) string { return text } }
	for _, c := range []struct {
		name     string
		declared declared
		run      changes
		isOrphan bool
	}{
		{name: "it is declared", declared: declared{user("s3cret"), key}},
		{name: "the name is no longer a secret", declared: declared{user("s3cret"), key}, run: changes{disclosed}},
		{name: "it has left", declared: declared{user("s3cret")}, isOrphan: true},
		{name: "it has left with its account", declared: declared{user("ann")}},
	} {
		isOrphan := false
		for _, l := range prune.Review(options(c.declared, recorded{account, record}, c.run...)).Leftovers {
			isOrphan = isOrphan || l.Stay.Why == prune.ConcealedKey
		}
		if isOrphan != c.isOrphan {
			t.Errorf("%s: got an orphan: %t", c.name, isOrphan)
		}
	}
}
