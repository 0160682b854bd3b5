package main

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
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

//go:embed docs/*.md docs/reference/*.md docs/servers/*.md docs/types/*.md docs/upgrading/*.md
var pageFiles embed.FS

// commandTopics maps a command to the manual page that its help and error messages refer to.
var commandTopics = map[string]string{
	"access": "access-guide", "undo": "undo-guide", "capture": "capture-guide", "run": "ssh", "secret": "secrets", "type": "roles",
	"helper": "provision", "restore": "removing", "status": "monitoring", "check": "monitoring", "gather": "rollouts", "import": "from-ansible",
	"owed": owedTopic, "forget": owedTopic, "pause": historyTopic, "resume": historyTopic, "history": historyTopic, "show": historyTopic,
}

const (
	owedTopic    = "troubleshooting#owed-refreshes"
	historyTopic = "troubleshooting#history-and-pauses"
)

const (
	indexHead   = "settle help TOPIC shows a page of the manual, and --search WORDS a section.\n"
	overviewEnd = "\nsettle help --all lists each page with its subject. settle -h lists commands.\n"
)

type helpCommand struct {
	Search string   `xor:"list" placeholder:"WORD" help:"List the ten sections of the manual that match these words best."`
	All    bool     `xor:"list" help:"List each page with its subject."`
	Topic  []string `arg:"" optional:"" help:"A command, a page, a type, a role, or PAGE#SECTION. Other words are searched. For a page that is named like a command, add -guide, as in capture-guide. Default: list the pages."`
}

// Help is shown by settle help --help.
func (*helpCommand) Help() string {
	return `Examples:

    settle help tour                       a page
    settle help reference#exit-codes       one of its sections
    settle help --search parallel tasks    the sections about a subject`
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
			return "", exit.Refuse(exit.Failed, "no section has %q; try other words, or their beginnings", words)
		}
		return found, nil
	case c.All && len(c.Topic) > 0:
		return "", exit.Refuse(exit.Usage, "--all lists the pages, and takes no topic")
	case c.All:
		return indexHead + m.Index(), nil
	case len(c.Topic) == 0:
		return indexHead + m.Overview() + overviewEnd, nil
	}
	return c.showOrSearch(m)
}

// showOrSearch returns the page of the topic. If there is no such topic, it searches for the topic's words.
func (c *helpCommand) showOrSearch(m *manual.Manual) (string, *exit.Refusal) {
	topic := strings.Join(c.Topic, "-")
	page, err := m.Show(topic)
	if err == nil {
		return page, nil
	}
	if errors.Is(err, manual.ErrNoTopic) {
		if found := m.Search(strings.NewReplacer("-", " ", "#", " ").Replace(topic)); found != "" {
			return err.Error() + "\nThese sections match:\n\n" + found, nil
		}
		err = fmt.Errorf("%w\nsettle help lists the topics", err)
	}
	return "", &exit.Refusal{Code: exit.Usage, Err: err}
}

func (a *app) runPager(text string) bool {
	ctx, stop := a.signals.Watch(context.Background(), time.Hour)
	defer stop()
	return manual.RunPager(ctx, text)
}

// openManual returns the embedded manual. The search prefers the pages on commands to those on servers, and lists the fleet
// and the upgrade steps of earlier releases last.
func (a *app) openManual() *manual.Manual {
	folder := func(name string, weight float64) manual.Folder {
		pages, _ := fs.Sub(pageFiles, name) // cannot fail for a valid name
		return manual.Folder{FS: pages, Weight: weight}
	}
	return &manual.Manual{
		Folders: []manual.Folder{
			folder("docs", 1),
			folder("docs/reference", 1),
			folder("docs/types", 1),
			folder("docs/servers", 0.95),
			{FS: fleet.Pages, Weight: 0.7},
			folder("docs/upgrading", 0.4),
		},
		Commands: listCommandNames(), Columns: min(max(cmp.Or(a.columns, 80), 40), 100), Color: a.color,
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
