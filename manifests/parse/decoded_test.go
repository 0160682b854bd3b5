package parse

import (
	"testing"

	"github.com/settle-cm/settle/manifests/entry"
)

func TestKeptFileIsACopyAndCostsTheSame(t *testing.T) {
	text := []byte("a: &list [1, 2] # a comment\nb: *list\n")
	first, second := entry.NewSink("a"), entry.NewSink("a")
	Lookup(Parse("a", text, first).Root, "a").Content[0].Value = "changed"
	root := Parse("a", text, second).Root
	if list := Lookup(root, "a"); list.Content[0].Value != "1" || Target(root.Content[3]) != list {
		t.Error("the second tree shares a node with the first one")
	}
	if *first.Budget != *second.Budget {
		t.Errorf("the budgets differ: %v and %v", first.Budget, second.Budget)
	}
}
