package prune_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// ignoringCase describes a disk that ignores case, and lists every name in lower case.
func ignoringCase(o *prune.Options) { o.Respell = strings.ToLower }

func TestReviewOnADiskThatIgnoresCase(t *testing.T) {
	mac := changes{ignoringCase}
	testReviews(t, []reviewCase{
		{name: "the case of a file changes", declared: declared{file("old", "/srv/OLD")}, recorded: recorded{old}, run: mac},
		{name: "the case changes back", declared: declared{file("old", "/srv/old")}, recorded: recorded{madeFile("old", "/srv/OLD")}, run: mac},
		{
			name: "the case of a created parent changes", declared: declared{file("old", "/SRV/old")}, run: mac,
			recorded: recorded{part(madeDirectory("old", "/srv"), model.PartParent), old},
		},
		{
			name: "the case of a copied directory changes", declared: declared{tree("file#tree", "/SRV", "/SRV/old")}, run: mac,
			recorded: recorded{part(madeFile("tree", "/srv/old"), model.PartCopy)},
		},
		{
			name: "a case-sensitive disk has two files", declared: declared{file("old", "/srv/OLD")}, recorded: recorded{old},
			writes: "file#old /srv/old left at 100", left: "/srv/old",
		},
	})
}

func TestPurgeSparesAnEntryThatIsDeclaredInAnotherCase(t *testing.T) {
	for name, r := range map[string]model.Resource{
		"a file":                            file("a", "/srv/OLD"),
		"a directory above a file":          file("a", "/srv/OLD/a"),
		"a resource that is off, with keep": off(kept(file("a", "/srv/OLD")), "false"),
	} {
		if got := prune.Review(options(declared{r}, nil, ignoringCase)).NameOwner(at("/srv/old"), "file"); got != "file#a" {
			t.Errorf("%s: the owner is %q", name, got)
		}
	}
}

func TestMissingOrphanIsCreatedInAnotherCase(t *testing.T) {
	records := prune.Review(options(declared{file("new", "/srv/old")}, recorded{madeFile("old", "/srv/OLD")}))
	if stay := records.FindRespelledNeed(records.Leftovers[0]); stay.IsSet() {
		t.Errorf("while the file is missing: %+v", stay)
	}
	ignoringCase(&records.Options)
	if stay := records.FindRespelledNeed(records.Leftovers[0]); stay.ID != "file#new" {
		t.Errorf("after the file was created: %+v", stay)
	}
}
