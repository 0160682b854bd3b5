package main

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// This file lists the tasks, for settle task without a name and for completion.

// list prints the names, parameters and descriptions of the commands.
func (c *taskCommand) list(a *app, found taskManifest) []exit.Ending {
	l := a.loadAlone(found.path, project.LoadOptions{Mode: mode.List, DefersRequired: true}, c.valueFlags)
	if l.Refused != nil {
		return []exit.Ending{a.reportRefusal(l, "text")}
	}
	var rows [][]string
	for _, r := range listTasks(l.Whole, found.namespace) {
		usage := r.Name
		if s := r.Signature(); s != nil {
			usage = l.Redactor.Redact(s.String())
		}
		rows = append(rows, []string{strings.TrimPrefix(usage, found.namespace), l.Redactor.Redact(r.Description)})
	}
	a.environSecrets.RedactData(&rows)
	for _, row := range rows { // after redaction, because a secret may have several lines
		row[1] = escape.FirstLine(row[1])
	}
	a.print(render.AlignColumns(rows))
	return []exit.Ending{{Report: &l.Report}}
}

// listTasks returns the entries under `tasks` and the commands that have a description, or else all commands. A closer or a
// loop's item needs a description. It returns only the commands of a namespace, which may be "".
func listTasks(m *model.Manifest, namespace string) (tasks []*model.Resource) {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Type == "exec" && strings.HasPrefix(r.Name, namespace) && !isUnlisted(r) {
			tasks = append(tasks, r)
		}
	}
	isHelper := func(r *model.Resource) bool {
		isCallable := r.IsTask() && r.OnRequest && !r.Origin.IsLoopItem
		return r.Description == "" && !isCallable
	}
	if listed := slices.DeleteFunc(slices.Clone(tasks), isHelper); len(listed) > 0 {
		return listed
	}
	return tasks
}

// isUnlisted reports whether the list omits a command even if it has a description.
func isUnlisted(r *model.Resource) bool {
	switch {
	case len(r.Origin.Instances) > 0, r.IsDerivedTask(), opensForOthers(r):
		return true
	case strings.HasPrefix(r.Name, "_"), strings.Contains(r.Name, ":_"):
		return true
	}
	return r.IsDisabled() && !r.LacksValue() && !r.Signature().IsUsedIn(r.Off.Cause.Condition)
}

// opensForOthers reports whether r is an opener that runs only if a command inside its pair has work.
func opensForOthers(r *model.Resource) bool { return r.IsOpener() && len(r.Pair.Inside) > 0 }

// offerTasks completes the names and values of settle task.
func (a *app) offerTasks(cl *complete.CommandLine, _ string) complete.Answer {
	answer, file := complete.Answer{Kind: complete.KindWords}, ""
	if given := cl.Flags["file"]; len(given) > 0 {
		file = complete.ExpandHome(given[len(given)-1])
	}
	found, err := findManifest(file)
	values, ok := a.readTypedValues(cl)
	if err != nil || !ok || !isRegularFile(found.path) {
		return answer
	}
	l := a.load(context.Background(), found.path, project.LoadOptions{Mode: mode.List, Values: values, DefersRequired: true})
	if l.Refused != nil {
		return answer
	}
	s, given := findOpenCall(indexCommands(l.Whole, found.namespace), cl.EarlierOperands)
	if answer.Offers = offerValues(s, given); s.FindMissing(given) != nil {
		return answer
	}
	for _, r := range listTasks(l.Whole, found.namespace) {
		offer := complete.Offer{Value: strings.TrimPrefix(r.Name, found.namespace), About: l.Redactor.Redact(r.Description)}
		answer.Offers = append(answer.Offers, offer)
	}
	return answer
}

// findOpenCall returns the task that a word after words could give a value to, and the values so far. It returns nil if the last
// task has no `vars`.
func findOpenCall(commands commandIndex, words []string) (*model.Signature, map[string]string) {
	for len(words) > 0 {
		r := commands.find(words[0])
		if words = words[1:]; r == nil || r.Signature() == nil {
			continue
		}
		b, _ := r.Signature().Bind(words) // the call reports a value that is given twice
		if words = b.Rest; len(words) == 0 {
			return r.Signature(), b.Values
		}
	}
	return nil, nil
}

// offerValues returns NAME= for each parameter without a value, with each of its choices. The choices of the next required
// parameter need no name. s may be nil.
func offerValues(s *model.Signature, given map[string]string) (offers []complete.Offer) {
	if s == nil {
		return nil
	}
	next := s.FindMissing(given)
	for i := range s.Parameters {
		p := &s.Parameters[i]
		if _, isGiven := given[p.Name]; isGiven {
			continue
		}
		prefix, choices := p.Name+"=", p.Choices
		if choices == nil {
			choices = []string{""}
		} else if p == next {
			prefix = ""
		}
		for _, choice := range choices {
			offers = append(offers, complete.Offer{Value: prefix + choice, About: p.Name + " of " + s.Task})
		}
	}
	return offers
}
