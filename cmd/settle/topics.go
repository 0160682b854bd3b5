package main

import (
	"cmp"
	"context"
	"embed"
	"io/fs"
	"reflect"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/cmdline"
	"github.com/settle-cm/settle/cmd/internal/cli/complete"
	"github.com/settle-cm/settle/cmd/internal/cli/manual"
	"github.com/settle-cm/settle/cmd/internal/exit"
	fleet "github.com/settle-cm/settle/cmd/settle-fleet/docs"
)

//go:embed docs/*.md docs/reference/*.md docs/servers/*.md
var pageFiles embed.FS

// commandTopics maps a command to the manual page that its help and error messages refer to.
var commandTopics = map[string]string{
	"access": "logins", "undo": "undo-reference", "capture": "capture-guide", "run": "ssh", "secret": "secrets", "type": "roles", "helper": "provision",
	"restore": "removing", "owed": "daily", "forget": "daily", "pause": "daily", "resume": "daily", "history": "daily", "show": "daily",
	"status": "daily", "check": "alerts", "type add": "catalogue", "type update": "catalogue", "type list": "catalogue",
	"gather": "rollouts", "import": "from-ansible",
}

const (
	indexHead   = "settle help TOPIC shows a page of the manual, and --search WORD finds a word.\n"
	overviewEnd = "\nsettle help --all lists each page with its subject. settle -h lists commands.\n"
)

type helpCommand struct {
	Search string   `xor:"list" placeholder:"WORD" help:"List the sections of the manual that have these words in one paragraph. Pages about the words come first."`
	All    bool     `xor:"list" help:"List each page with its subject."`
	Topic  []string `arg:"" optional:"" help:"A command, a page, or PAGE#SECTION. Default: list the pages."`
}

// Help is shown by settle help --help.
func (*helpCommand) Help() string {
	return `Examples:

    settle help ten-minutes             a page
    settle help reference#exit-codes    one of its sections
    settle help --search sudoers        where the manual has a word`
}

func (c *helpCommand) run(a *app) []exit.Ending {
	text, refused := c.find(a.openManual())
	if refused != nil {
		return a.printRefusal(refused)
	}
	if a.columns == 0 || !a.runPager(text) {
		a.print([]byte(text))
	}
	return nil
}

func (c *helpCommand) find(m *manual.Manual) (string, *exit.Refusal) {
	switch {
	case c.Search != "":
		words := strings.Join(append([]string{c.Search}, c.Topic...), " ")
		found := m.Search(words)
		if found == "" {
			return "", exit.Refuse(exit.Failed, "no paragraph has %q; try fewer or shorter words", words)
		}
		return found, nil
	case c.All && len(c.Topic) > 0:
		return "", exit.Refuse(exit.Usage, "--all lists the pages, and takes no topic")
	case c.All:
		return indexHead + m.Index(), nil
	case len(c.Topic) == 0:
		return indexHead + m.Overview() + overviewEnd, nil
	}
	page, err := m.Show(strings.Join(c.Topic, "-"))
	if err != nil {
		return "", &exit.Refusal{Code: exit.Usage, Err: err}
	}
	return page, nil
}

func (a *app) runPager(text string) bool {
	ctx, stop := a.signals.Watch(context.Background(), time.Hour)
	defer stop()
	return manual.RunPager(ctx, text)
}

func (a *app) openManual() *manual.Manual {
	commands, _ := fs.Sub(pageFiles, "docs") // cannot fail for a valid name
	reference, _ := fs.Sub(commands, "reference")
	servers, _ := fs.Sub(commands, "servers")
	return &manual.Manual{
		Folders: []fs.FS{commands, reference, servers, fleet.Pages}, Commands: listCommandNames(),
		Columns: min(max(cmp.Or(a.columns, 80), 40), 100), Color: a.color,
	}
}

// listCommandNames returns the top-level command names. It uses reflection, which is faster than building the kong grammar.
func listCommandNames() (names []string) {
	for field := range reflect.TypeFor[grammar]().Fields() {
		if _, isCommand := field.Tag.Lookup("cmd"); isCommand {
			names = append(names, strings.ToLower(field.Name))
		}
	}
	return names
}

func (a *app) offerTopics(*complete.CommandLine, string) complete.Answer {
	answer := complete.OfferWords(listCommandNames()...)
	for _, t := range a.openManual().ListTopics() {
		answer.Offers = append(answer.Offers, complete.Offer{Value: t.Name, About: t.Summary})
	}
	return answer
}

// nameTopic prints "More: settle help TOPIC" after a failed command. If a report was printed, it does so only on a
// terminal, because a script may expect the summary on the last line.
func (a *app) nameTopic(endings []exit.Ending) {
	if a.Quiet || wantsOutput(a.args, "json") || wantsOutput(a.args, "jsonl") || a.out.HasOutput() && !a.err.Terminal {
		return
	}
	if topic := exit.FindTopic(endings, commandTopics[a.args[max(cmdline.FindFirstWord(a.args), 0)]]); topic != "" {
		a.out.Flush()
		a.err.PrintText("More: settle help " + topic)
	}
}
