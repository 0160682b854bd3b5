package prune_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

var text = model.TextObject("/etc/hosts", "10.0.0.1 db")

func TestListOfClaims(t *testing.T) {
	const head = "settle objects 1\x00site\x00"
	for _, c := range []struct {
		name     string
		declared declared
		want     string
	}{
		{"commands claim nothing, so there is no list", declared{resource("exec#a")}, ""},
		{"a file and its owner", declared{file("a", "/srv/a", needs(model.UserObject("ann")))}, head + "0path\x00\x00/srv/a\x003user\x00\x00ann\x00"},
		{"a secret in a name", declared{file("a", "/srv/s3cret")}, head + "0path\x00\x00/srv/***\x00"},
		{"the key of a line may be content", declared{line("a", "/srv/a", "key")}, head + "0path\x00" + storedPiece("key") + "\x00/srv/a\x00"},
		{"the text of a line is content", declared{resource("line#a", needs(text))}, head + "3text\x00\x00" + sum(text.Name)[:24] + "\x00"},
	} {
		m := options(c.declared, nil).Whole
		if got := string(prune.ListClaims(m, sum, redact)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		if got := prune.HasObjects(m); got != (c.want != "") {
			t.Errorf("%s: HasObjects is %t", c.name, got)
		}
	}
}

func TestClaimsOfOtherManifests(t *testing.T) {
	stored := func(list string) change {
		return func(o *prune.Options) { o.Others = func() [][]byte { return [][]byte{[]byte(list)} } }
	}
	ann, writesText := model.UserObject("ann"), resource("line#a", needs(text))
	for _, c := range []struct {
		name     string
		declared declared
		run      changes
		asked    model.Object
		want     string
	}{
		{name: "a line stays while another manifest declares its text", run: changes{beside(writesText)}, asked: text, want: "the manifest other"},
		{name: "the lines of this manifest are compared by their type", declared: declared{writesText}, asked: text},
		{name: "this manifest is named first", declared: declared{user("ann")}, run: changes{beside(user("ann"))}, asked: ann, want: "user#ann"},
		{name: "a list of a release", run: changes{stored("settle objects 1\x00db\x000user\x00\x00ann\x00")}, asked: ann, want: "the manifest db"},
		{name: "a list in an unknown format", run: changes{stored("settle objects 2\x000user\x00\x00ann\x00")}, asked: ann},
		{name: "a list that is cut off", run: changes{stored("settle objects 1\x00db\x000user\x00")}, asked: ann},
		{name: "a list that ends in zero bytes", run: changes{stored("settle objects 1\x00db\x00\x00\x00\x00\x00")}, asked: ann},
	} {
		if got := prune.Review(options(c.declared, nil, c.run...)).NameOwner(c.asked, "line"); got != c.want {
			t.Errorf("%s: the owner is %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOwnPathOfAResource(t *testing.T) {
	for _, c := range []struct {
		name string
		r    model.Resource
		want string
	}{
		{"what it only reads is passed over", resource("file#a", needs(at("/srv")), owns(at("/srv/a"))), "/srv/a"},
		{"an account has none", user("ann"), ""},
	} {
		if got := prune.FindOwnPath(&c.r); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
