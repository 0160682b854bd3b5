package state_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/model"
)

// declareSubscribers returns a manifest with file#conf, file#cert and one `refreshonly` subscriber of file#conf for each
// word. Options follow a name after colons.
func declareSubscribers(words string) *model.Manifest {
	m := &model.Manifest{Resources: []model.Resource{{Type: "file", Name: "conf"}, {Type: "file", Name: "cert"}}}
	for word := range strings.FieldsSeq(words) {
		options := strings.Split(word, ":")
		r := model.Resource{
			Type: "exec", Name: options[0],
			Upstream: []model.Edge{{On: 0, Refresh: true}},
		}
		r.Exec = &model.Exec{IsRefreshOnly: !slices.Contains(options, "plain")}
		switch options[len(options)-1] {
		case "cert":
			r.Upstream = append(r.Upstream, model.Edge{On: 1, Refresh: true})
		case "alias":
			r.Alias = "other"
		case "waits":
			r.Spec = &model.Waiting{}
		case "off":
			r.Off = &model.Off{Reason: "when is false"}
		}
		m.Resources = append(m.Resources, r)
	}
	return m
}

func TestTheRefreshOfAFailedCommandGoesToItsSuccessor(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name, first, between, last, want string
		isSkipped                        bool // exec#typo has not failed
	}{
		{name: "one new subscriber", first: "typo other", last: "fixed other", want: "fixed<conf"},
		{name: "no new subscriber", first: "typo other", last: "other", want: "typo<conf"},
		{name: "two new subscribers", first: "typo", last: "a b", want: "typo<conf"},
		{name: "still declared", first: "typo", last: "typo a", want: "typo<conf"},
		{name: "it has not failed", first: "typo", last: "fixed", isSkipped: true, want: "typo<conf"},
		{name: "it was not refreshonly", first: "typo:plain", last: "fixed", want: "typo<conf"},
		{name: "only an enabled refreshonly command counts", first: "typo", last: "a:plain b:off fixed", want: "fixed<conf"},
		{name: "an alias is not new", first: "typo other", last: "renamed:alias", want: "typo<conf"},
		{name: "added while it was declared", first: "typo", between: "typo other", last: "other fixed", want: "fixed<conf"},
		{name: "an unread fact may hide it", first: "typo other", last: "other:waits a", want: "typo<conf"},
		{name: "two publishers", first: "typo:cert", last: "fixed:cert", want: "fixed<conf fixed<cert"},
		{name: "one publisher has no successor", first: "typo:cert", last: "fixed", want: "fixed<conf typo<cert"},
	} {
		first := declareSubscribers(row.first)
		var records []model.Record
		for _, e := range first.Resources[2].Upstream {
			records = append(records, model.Record{Kind: model.RecordOwed, ID: "exec#typo", By: first.Resources[e.On].ID(), Run: "r1"})
		}
		replay := func() model.Memory { return model.Replay(model.Compact(records, "")) }
		result := model.Result{ID: "exec#typo", Status: model.Failed}
		if row.isSkipped {
			result.Status = model.Skipped
		}
		records = append(records, state.ListFailedRefreshes(first, replay, []model.Result{result}, model.FailedRefreshes{})...)
		if again := state.ListFailedRefreshes(first, replay, []model.Result{result}, replay().FailedRefreshes); again != nil {
			t.Errorf("%s: the same failure adds %v", row.name, again)
		}
		records = append(records, state.ListFailedRefreshes(declareSubscribers(row.between), replay, nil, replay().FailedRefreshes)...)
		memory := replay()
		last := declareSubscribers(row.last)
		records = append(records, state.FollowRenames(last, last, &memory)...)
		if got, stored := describeOwed(memory), describeOwed(replay()); got != row.want || stored != row.want {
			t.Errorf("%s: the memory has %q and the journal %q, want %q", row.name, got, stored, row.want)
		}
	}
}

func describeOwed(memory model.Memory) string {
	var words []string
	for _, owed := range memory.Owed {
		words = append(words, strings.TrimPrefix(owed.ID, "exec#")+"<"+strings.TrimPrefix(owed.By, "file#"))
	}
	return strings.Join(words, " ")
}
