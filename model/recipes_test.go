package model_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// parseGraph returns a manifest with a resource for each word, in that order. The first letter of a word is the name,
// and the others are its `require`. A capital letter is a recipe.
func parseGraph(text string) *model.Manifest {
	m, index, words := &model.Manifest{}, map[rune]int{}, strings.Fields(text)
	for n, word := range words {
		index[rune(word[0])] = n
	}
	upstream := make([][]int, len(words))
	for n, word := range words {
		r := model.Resource{Type: "exec", Name: word[:1]}
		r.Exec = &model.Exec{IsTask: word[0] <= 'Z'}
		for _, name := range word[1:] {
			r.Upstream, upstream[n] = append(r.Upstream, model.Edge{On: index[name]}), append(upstream[n], index[name])
		}
		m.Resources = append(m.Resources, r)
	}
	m.Order, _ = graph.Order(upstream)
	return m
}

func TestOrderRecipes(t *testing.T) {
	for name, c := range map[string]struct{ graph, want string }{
		"no recipe":                            {"a b cba", ""},
		"one dependency":                       {"A BA", ""},
		"the listed order":                     {"A B CBA", "BAC"},
		"a nested list":                        {"A B C DCB EDA", "CBDAE"},
		"an item's dependency comes first":     {"A BA CBA", "ABC"},
		"the first of two lists wins":          {"A B CBA DAB ECD", "BACDE"},
		"resources keep the order of the file": {"a b ca dcb T UTd", "TabcdU"},
		"a resource requires a recipe":         {"A B CBA a daC", "BACad"},
	} {
		m, got := parseGraph(c.graph), ""
		for _, n := range m.OrderRecipes() {
			got += m.Resources[n].Name
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
