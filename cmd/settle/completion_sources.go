package main

import (
	"context"
	"os"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
)

// completionSources returns where completion finds the values of flags and
// arguments, by the placeholder that help shows for them.
func completionSources(a *app) map[string]complete.Source {
	return map[string]complete.Source{
		"MANIFEST":      offerKind(complete.KindManifests),
		"FILE":          offerKind(complete.KindFiles),
		"PATH":          offerKind(complete.KindFiles),
		"DIR":           offerKind(complete.KindDirectories),
		"CMD":           offerKind(complete.KindFiles),
		"REF":           a.offerResources,
		"TASK":          a.offerTasks,
		"TAG":           a.offerTags,
		"TOPIC":         a.offerTopics,
		"RUN":           a.offerRuns,
		"FORMAT":        offerFormats,
		"FORMAT=FILE":   offerReportFiles,
		"TYPE.PROPERTY": offerProperties,
		"TYPE":          offerShipped,
		"TYPE-NAME":     offerFolders,
		"URL-OR-NAME":   offerCatalogue,
		"ADDED-TYPE":    offerCopied,
		"N":             offerKind(complete.KindWords), // only the user knows these
		"TIME":          offerKind(complete.KindWords),
		"DATE":          offerKind(complete.KindWords),
		"COMMAND":       offerKind(complete.KindWords),
		"WORD":          offerKind(complete.KindWords),
		"TEXT":          offerKind(complete.KindWords),
		"NAME":          offerKind(complete.KindWords),
		"ID":            offerKind(complete.KindWords),
		"LOGIN":         offerKind(complete.KindWords),
		"HOST":          offerKind(complete.KindWords),
		"ID@FILE":       offerKind(complete.KindWords),
		"KEY=VALUE":     offerKind(complete.KindWords),
		"NAME=VALUE":    offerKind(complete.KindWords),
	}
}

// loadTyped loads the manifests of an unfinished command line. It skips those that
// cannot be read at once or have a problem.
func (a *app) loadTyped(cl *complete.CommandLine, need project.Need) []*scope.Project {
	in, ok := a.readTypedValues(cl)
	if !ok {
		return nil
	}
	var list []*scope.Project
	for _, path := range defaultToSettleYAML(cl.Manifests()) {
		if path = complete.ExpandHome(path); !isRegularFile(path) {
			continue
		}
		if l := a.load(context.Background(), path, project.LoadOptions{Mode: mode.List, Needs: need, Values: in}); l.Refused == nil {
			list = append(list, l)
		}
	}
	return list
}

// readTypedValues reads the values that the command line gives to its manifests.
// ok is false when one of them cannot be read at once.
func (a *app) readTypedValues(cl *complete.CommandLine) (in project.Values, ok bool) {
	var f valueFlags
	for name, to := range map[string]*[]assignment{"var": &f.Var, "fact": &f.Fact} {
		for _, text := range cl.Flags[name] {
			var g assignment
			if g.UnmarshalText([]byte(text)) != nil {
				return project.Values{}, false
			}
			*to = append(*to, g)
		}
	}
	for name, to := range map[string]*[]string{"var-file": &f.VarFile, "facts-file": &f.FactsFile} {
		for _, path := range cl.Flags[name] {
			if path = complete.ExpandHome(path); !isRegularFile(path) {
				return project.Values{}, false
			}
			*to = append(*to, path)
		}
	}
	in = a.inputs(context.Background(), f)
	return in, in.Refused == nil
}

// isRegularFile reports whether a file can be read without waiting. Completion must
// not read a pipe: its data is for the command that runs when the line is finished.
func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
