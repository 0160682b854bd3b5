package main

import (
	"context"
	"os"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/cli/offers"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// completionSources returns where completion finds the values of flags and
// arguments, by the placeholder that help shows for them.
func completionSources(a *app) map[string]complete.Source {
	return map[string]complete.Source{
		"MANIFEST":      offers.Kind(complete.KindManifests),
		"FILE":          offers.Kind(complete.KindFiles),
		"PATH":          offers.Kind(complete.KindFiles),
		"DIR":           offers.Kind(complete.KindDirectories),
		"CMD":           offers.Kind(complete.KindFiles),
		"REF":           a.offerResources,
		"TAG":           a.offerTags,
		"RUN":           a.offerRuns,
		"FORMAT":        offers.Formats,
		"FORMAT=FILE":   offers.ReportFiles,
		"TYPE.PROPERTY": offers.Properties,
		"TYPE":          offerShipped,
		"N":             offers.Kind(complete.KindWords), // only the user knows these
		"TIME":          offers.Kind(complete.KindWords),
		"TEXT":          offers.Kind(complete.KindWords),
		"NAME":          offers.Kind(complete.KindWords),
		"HOST":          offers.Kind(complete.KindWords),
		"KEY=VALUE":     offers.Kind(complete.KindWords),
		"NAME=VALUE":    offers.Kind(complete.KindWords),
	}
}

// loadTyped loads the manifests of an unfinished command line. It skips those that
// cannot be read at once or have a problem. With nameOnly it loads only their names.
func (a *app) loadTyped(cl *complete.CommandLine, nameOnly bool) []*loadedManifest {
	in, ok := a.readTypedValues(cl)
	if !ok {
		return nil
	}
	var list []*loadedManifest
	for _, path := range defaultToSettleYAML(cl.Manifests()) {
		if path = complete.ExpandHome(path); !isRegularFile(path) {
			continue
		}
		if l := a.load(context.Background(), path, loadOptions{mode: "list", named: nameOnly, inputs: in}); l.refused == nil {
			list = append(list, l)
		}
	}
	return list
}

// readTypedValues reads the values that the command line gives to its manifests.
// ok is false when one of them cannot be read at once.
func (a *app) readTypedValues(cl *complete.CommandLine) (in inputs, ok bool) {
	var f valueFlags
	for name, to := range map[string]*[]assignment{"var": &f.Var, "fact": &f.Fact} {
		for _, text := range cl.Flags[name] {
			var g assignment
			if g.UnmarshalText([]byte(text)) != nil {
				return inputs{}, false
			}
			*to = append(*to, g)
		}
	}
	for name, to := range map[string]*[]string{"var-file": &f.VarFile, "facts-file": &f.FactsFile} {
		for _, path := range cl.Flags[name] {
			if path = complete.ExpandHome(path); !isRegularFile(path) {
				return inputs{}, false
			}
			*to = append(*to, path)
		}
	}
	in = a.inputs(context.Background(), f)
	return in, in.refused == nil
}

// isRegularFile reports whether a file can be read without waiting. Completion must
// not read a pipe: its data is for the command that runs when the line is finished.
func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

func (a *app) offerResources(cl *complete.CommandLine, _ string) complete.Answer {
	ans := complete.Answer{Kind: complete.KindWords}
	for _, l := range a.loadTyped(cl, false) {
		ans.Offers = append(ans.Offers, offers.Resources(l.manifest, l.redactor.Redact)...)
	}
	return ans
}

func (a *app) offerTags(cl *complete.CommandLine, _ string) complete.Answer {
	var all []*model.Manifest
	for _, l := range a.loadTyped(cl, false) {
		all = append(all, l.manifest)
	}
	return offers.Tags(all)
}

func (a *app) offerRuns(cl *complete.CommandLine, _ string) complete.Answer {
	var dir string
	if assignment := cl.Flags["state-dir"]; len(assignment) > 0 {
		dir = complete.ExpandHome(assignment[len(assignment)-1])
	}
	var stores []journal.Store
	for _, l := range a.loadTyped(cl, true) {
		if store, refused := findStore(l, dir); refused == nil {
			stores = append(stores, store)
		}
	}
	return offers.Runs(stores)
}
