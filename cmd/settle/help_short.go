package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/cmd/internal/cli/manpage"
	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/model"
)

const (
	shortHelpWidth = 80
	mostExamples   = 5
)

// commonNames maps a command path to the subcommands and flags that -h explains; the others are only listed by name. For a
// command without an entry, -h explains all subcommands and non-global flags.
var commonNames = map[string]string{
	"":             "init plan apply task undo secret status help",
	"plan":         "only var out detailed-exitcode report verbose ssh sudo",
	"apply":        "only refresh var stream report confirm plan verbose ssh",
	"task":         "force file var report parallel again",
	"undo":         "dry-run yes only force ssh sudo limit",
	"run":          "ssh sudo limit batch output",
	"gather":       "check hosts limit",
	"status":       "ssh sudo limit name output",
	"check":        "ssh sudo limit name output report",
	"access":       "ssh sudo limit output",
	"list":         "only tags var output",
	"graph":        "only tags run output",
	"history":      "since ssh sudo limit output",
	"show":         "ssh sudo limit output",
	"owed":         "ssh sudo limit output",
	"forget":       "all undo ssh sudo limit",
	"restore":      "list force ssh sudo limit",
	"pause":        "reason for all ssh sudo limit",
	"resume":       "all ssh sudo limit",
	"capture":      "all own ignore ssh sudo",
	"validate":     "strict as var var-file output",
	"render":       "var var-file fact output",
	"helper input": "only var var-file",
}

// firstSteps are the examples that `settle -h` shows.
const firstSteps = `
    settle init                         write a first settle.yaml
    settle plan                         show what would run, and why
    settle apply --stream               run what is needed, with live output
    settle apply --refresh exec#build   run it even if it is up to date
    settle apply --report junit=r.xml   also write the results for CI
    settle task clean test              run commands by their names
    settle help commands                the guide (Choria: help provision)
    settle help servers                 packages, services, roles and ssh`

// helpRow is one row of the short help: a command, flag or example, and its explanation.
type helpRow struct{ name, meaning string }

// helpEntry is a command or flag in the short help. name is kong's name for it ("sudo"), and word is what the user types
// ("--sudo").
type helpEntry struct {
	name, word string
	isOwn      bool // false for an inherited, global flag
	row        helpRow
}

// formatShortHelp returns what -h prints for settle or for a command. It fits one screen.
func formatShortHelp(node *kong.Node) string {
	usage := "Usage: settle " + strings.TrimSpace(node.Summary())
	paragraphs := []string{usage, description}
	more := "settle COMMAND -h shows examples and flags. settle help lists the manual."
	if node.Parent != nil {
		paragraphs[1] = columns.Wrap(node.Help, 0, 0, shortHelpWidth)
		more = "The manual: settle help " + findCommandTopic(node)
	}
	paragraphs = append(paragraphs, formatRows("Examples:", listExamples(node)))
	paragraphs = append(paragraphs, formatEntries(node, "commands", listCommandEntries(node))...)
	paragraphs = append(paragraphs, formatEntries(node, "flags", listFlagEntries(node))...)
	paragraphs = append(paragraphs, fmt.Sprintf("%s\nThe whole help: %s --help", more, node.FullPath()))
	return strings.Join(slices.DeleteFunc(paragraphs, func(text string) bool { return text == "" }), "\n\n")
}

// listExamples returns the first few examples from a command's help, followed by one example for each subcommand.
func listExamples(node *kong.Node) []helpRow {
	if node.Parent == nil {
		return parseExamples(firstSteps)
	}
	rows := parseExamples(node.Detail)
	for _, child := range node.Children {
		examples := parseExamples(child.Detail)
		if i := slices.IndexFunc(examples, func(r helpRow) bool { return strings.HasPrefix(r.name, child.FullPath()) }); i >= 0 {
			rows = append(rows, examples[i])
		}
	}
	return rows[:min(len(rows), mostExamples)]
}

// parseExamples extracts the examples, which are the indented lines, from a help text. Two spaces separate the command from
// its explanation.
func parseExamples(help string) (rows []helpRow) {
	for line := range strings.SplitSeq(help, "\n") {
		if example, isIndented := strings.CutPrefix(line, "    "); isIndented {
			typed, meaning, _ := strings.Cut(example, "  ")
			rows = append(rows, helpRow{typed, strings.TrimSpace(meaning)})
		}
	}
	return rows
}

func listCommandEntries(node *kong.Node) (entries []helpEntry) {
	for _, child := range node.Children {
		entries = append(entries, helpEntry{name: child.Name, word: child.Name, isOwn: true, row: helpRow{child.Name, child.Help}})
	}
	return entries
}

func listFlagEntries(node *kong.Node) (entries []helpEntry) {
	for _, flag := range slices.Concat(node.AllFlags(true)...) {
		row := helpRow{manpage.FormatFlag(flag), shortenHelp(flag.Help)}
		entries = append(entries, helpEntry{name: flag.Name, word: "--" + flag.Name, isOwn: slices.Contains(node.Flags, flag), row: row})
	}
	return entries
}

var parenthesis = model.Pattern(` \([^)]*\)`)

// shortenHelp returns the first sentence of a flag's help, without any text in parentheses.
func shortenHelp(help string) string {
	sentence, _, _ := strings.Cut(parenthesis().ReplaceAllString(help, ""), ". ")
	return strings.TrimSuffix(sentence, ".") + "."
}

// formatEntries returns two help paragraphs: the first explains the common commands or flags, and the second lists the rest
// by name.
func formatEntries(node *kong.Node, kind string, entries []helpEntry) []string {
	common := strings.Fields(commonNames[node.Path()])
	isCommon := func(e helpEntry) bool { return slices.Contains(common, e.name) || len(common) == 0 && e.isOwn }
	slices.SortStableFunc(entries, func(a, b helpEntry) int { return slices.Index(common, a.name) - slices.Index(common, b.name) })
	var rows []helpRow
	var others []string
	for _, e := range entries {
		if isCommon(e) {
			rows = append(rows, e.row)
		} else {
			others = append(others, e.word)
		}
	}
	slices.Sort(others)
	title := strings.ToUpper(kind[:1]) + kind[1:] + ":"
	if len(rows) == 0 {
		return []string{formatNames(title, others)}
	}
	return []string{formatRows(title, rows), formatNames("Other "+kind+":", others)}
}

func formatNames(title string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return columns.Wrap(title+" "+strings.Join(names, " "), 0, 2, shortHelpWidth)
}

func formatRows(title string, rows []helpRow) string {
	if len(rows) == 0 {
		return ""
	}
	width := 0
	for _, r := range rows {
		if r.meaning != "" {
			width = max(width, len(r.name))
		}
	}
	lines := []string{title}
	for _, r := range rows {
		head := fmt.Sprintf("  %-*s  ", width, r.name)
		lines = append(lines, strings.TrimRight(head+columns.Wrap(r.meaning, len(head), len(head), shortHelpWidth), " "))
	}
	return strings.Join(lines, "\n")
}
