package render

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// style is how a status is shown: a symbol, as in the text report, a tone, which
// is a colour and a shape, and its words. Shape and symbol make sure that nothing
// depends on seeing colours.
type style struct {
	Marker string // one character
	Tone   string // a class in report.css and graph.css
	Word   string
}

// The symbols of the reports for people.
const (
	createSymbol  = "+"
	changeSymbol  = "~"
	removeSymbol  = "-"
	refreshSymbol = "↻"
	maySymbol     = "?"
	failedSymbol  = "!"
	skippedSymbol = "·"
	stableSymbol  = "="

	continuedSymbol = "↳" // of the rest of a wrapped line
)

// asciiSymbols replace the symbols that are not ASCII where a terminal cannot
// show them.
var asciiSymbols = map[string]string{refreshSymbol: "r", skippedSymbol: ".", continuedSymbol: ">"}

// asciiSigns does the same for the signs in reasons.
var asciiSigns = strings.NewReplacer("→", "->", "…", "...")

// legend explains the symbols in the order in which a plan counts them.
var legend = []struct{ symbol, text string }{
	{createSymbol, "create"}, {changeSymbol, "change or run"}, {removeSymbol, "remove"}, {refreshSymbol, "refresh"},
	{maySymbol, "may run"}, {failedSymbol, "failed"}, {skippedSymbol, "skipped"}, {stableSymbol, "changes nothing"},
}

// tones maps a symbol to its tone. Each tone is a class in the style sheets and a
// shape in outlinePath.
var tones = map[string]string{
	createSymbol: "run", changeSymbol: "change", removeSymbol: "remove", refreshSymbol: "fresh",
	maySymbol: "may", failedSymbol: "bad", skippedSymbol: "off", stableSymbol: "still",
}

// symbolColors maps a symbol to its colour in the text report.
var symbolColors = map[string]string{
	createSymbol: green, changeSymbol: yellow, removeSymbol: red, refreshSymbol: cyan,
	maySymbol: magenta, failedSymbol: red, skippedSymbol: faint, stableSymbol: faint,
}

// unknownStyle is the style of a resource whose status is not known.
var unknownStyle = style{Tone: "plain"}

func styleOf(o *model.ResourceReport) style {
	m := symbol(o)
	s := style{Marker: m, Tone: tones[m], Word: resultText(o)}
	if o.Ignored {
		s.Tone, s.Word = "may", s.Word+", ignored"
	}
	return s
}

// statusStyle is the style of a status as such, for counts of it.
func statusStyle(s model.Status) style { return styleOf(&model.ResourceReport{Status: s}) }

// symbol returns the character that stands for what happened to a resource.
func symbol(o *model.ResourceReport) string {
	switch o.Status {
	case model.WouldRefresh:
		return refreshSymbol
	case model.MayRun:
		switch {
		case !o.IsCertain():
			return maySymbol
		case slices.ContainsFunc(o.Causes, namesRefresh):
			return refreshSymbol
		}
		return actionSymbol(shownAction(o))
	case model.Failed, model.Interrupted:
		return failedSymbol
	case model.Stable:
		if isExcluded(o) {
			return skippedSymbol
		}
		return stableSymbol
	case model.WouldRun, model.Changed:
		if o.Status == model.Changed && isRefreshed(o) {
			return refreshSymbol
		}
		return actionSymbol(shownAction(o))
	}
	return skippedSymbol
}

func actionSymbol(a model.Action) string {
	switch a {
	case model.ActionCreate:
		return createSymbol
	case model.ActionRemove:
		return removeSymbol
	case model.ActionCheck: // it changes nothing
		return stableSymbol
	}
	return changeSymbol
}

// isExcluded reports whether the condition of a resource excludes this machine.
func isExcluded(o *model.ResourceReport) bool {
	return o.Status == model.Stable && o.Has(model.CauseOff)
}

func isOfEnsure(c model.Cause) bool { return c.Property == "ensure" }

func isOfTarget(c model.Cause) bool { return c.Property == "target" }

// namesRefresh reports whether a cause says how a resource is refreshed: by a restart or a reload.
func namesRefresh(c model.Cause) bool { return c.Kind == model.CauseRefresh && c.To != "" }

// verbOf returns the verb for the action of a resource, which is empty for a command.
func verbOf(o *model.ResourceReport) model.Verb {
	for _, c := range o.Causes {
		if namesRefresh(c) {
			return model.Verb{Future: c.To, Past: c.To + "ed"}
		}
		if c.Property == "enable" && c.To == "disabled" && o.Action == model.ActionRemove && !slices.ContainsFunc(o.Causes, isOfEnsure) {
			return model.Verb{Future: "disable", Past: "disabled"} // by prune, which stops a unit in a step of its own
		}
	}
	if o.Status == model.MayRun && shownAction(o) == model.ActionCreate && pathOf(o) != "" && (o.Diff != "" || slices.ContainsFunc(o.Causes, isOfTarget)) {
		return model.Verb{Future: "write", Past: "written"} // an earlier resource may create the file, which is then replaced
	}
	return o.ShownVerb()
}

// resultText returns the status of a resource as people read it, with the verb of its action.
func resultText(o *model.ResourceReport) string {
	switch v := verbOf(o); {
	case v.Past == "":
	case o.Status == model.WouldRefresh && slices.ContainsFunc(o.Causes, namesRefresh), o.IsCertain():
		return "would " + escape.Text(v.Future)
	case o.Status == model.Changed:
		return escape.Text(v.Past)
	}
	return statusText(o.Status)
}
