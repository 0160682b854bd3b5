package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// listResourceOffers offers the resources of a manifest, with their descriptions.
func listResourceOffers(m *model.Manifest, redact func(string) string) []complete.Offer {
	list := make([]complete.Offer, len(m.Resources))
	for i := range m.Resources {
		list[i] = complete.Offer{Value: m.Resources[i].ID(), About: redact(m.Resources[i].Description)}
	}
	for _, id := range slices.Sorted(maps.Keys(m.Refreshed)) {
		if !slices.ContainsFunc(list[:len(m.Resources)], func(o complete.Offer) bool { return o.Value == id }) {
			list = append(list, complete.Offer{Value: id})
		}
	}
	return list
}

// offerTagsOf offers the tags of manifests, each with the number of its resources.
func offerTagsOf(all []*model.Manifest) complete.Answer {
	count := map[string]int{}
	for _, m := range all {
		for i := range m.Resources {
			for _, tag := range m.Resources[i].Tags {
				count[tag]++
			}
		}
	}
	ans := complete.Answer{Kind: complete.KindWords}
	for _, tag := range slices.Sorted(maps.Keys(count)) {
		ans.Offers = append(ans.Offers, complete.Offer{Value: tag, About: model.CountNoun(count[tag], "resource")})
	}
	return ans
}

// offerRunsOf offers the recorded runs, the newest first. A state that cannot be read offers no
// run: an error would appear in the middle of the command line.
func offerRunsOf(stores []journal.Store) complete.Answer {
	ans := complete.Answer{Kind: complete.KindWords, Offers: []complete.Offer{{Value: "last", About: "the last run"}}}
	for _, store := range stores {
		snap, err := store.Read()
		if err != nil {
			continue
		}
		runs := snap.Runs()
		slices.Reverse(runs)
		for i := range runs {
			ans.Offers = append(ans.Offers, complete.Offer{Value: runs[i].Run, About: describeRun(&runs[i])})
		}
	}
	return ans
}

// offerKind returns a source that leaves the choice to the shell.
func offerKind(kind complete.Kind) complete.Source {
	return func(*complete.CommandLine, string) complete.Answer { return complete.Answer{Kind: kind} }
}

// describeRun returns a run in a few words.
func describeRun(p *model.RunRecord) string {
	how := "killed"
	switch {
	case p.Running:
		how = "still running"
	case p.ExitCode != nil:
		how = fmt.Sprintf("exit %d", *p.ExitCode)
	}
	return fmt.Sprintf("%s by %s at %s, %s", p.Mode, p.User, p.Started.UTC().Format(time.DateTime), how)
}

// offerFormats offers the formats of a report.
func offerFormats(*complete.CommandLine, string) complete.Answer {
	return complete.OfferWords(render.FormatNames(nil)...)
}

// offerReportFiles offers formats, and files behind the =.
func offerReportFiles(_ *complete.CommandLine, text string) complete.Answer {
	if format, _, ok := strings.Cut(text, "="); ok {
		return complete.Answer{Kind: complete.KindFiles, Prefix: format + "="}
	}
	var names []string
	for _, name := range publish.FileFormats() {
		names = append(names, name+"=")
	}
	return complete.OfferWords(names...)
}

// offerProperties offers types and top-level keys, and the properties of a type
// once its name is typed.
func offerProperties(_ *complete.CommandLine, text string) complete.Answer {
	typ, _, _ := strings.Cut(text, ".")
	ans := complete.Answer{Kind: complete.KindWords}
	types, _, _ := run.ReadTypes(context.TODO(), "") // an error would appear in the middle of the command line
	for _, p := range manifests.Explained(types) {
		of, _, dotted := strings.Cut(p.Name, ".")
		if !dotted || of == typ {
			ans.Offers = append(ans.Offers, complete.Offer{Value: p.Name, About: p.Meaning})
		}
	}
	return ans
}
