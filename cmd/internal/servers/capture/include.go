package capture

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// include creates the manifest, or adds an item to its `include` list. If the edit breaks a valid manifest, include reverts
// it.
func (w *writer) include(names []string) error {
	when := ""
	if w.IsOfSite {
		when = ", when: '" + strings.ReplaceAll("inventory.name == "+strconv.Quote(w.Host), "'", "''") + "'"
		for i, name := range names {
			names[i] = "{file: " + name + when + "}"
		}
	}
	if w.IsNew() {
		keys := proposeAccess(w.admins) + proposeChecks(w.sites, when)
		if w.Own {
			keys = pruneKey + "\n" + keys
		}
		text := fmt.Sprintf("name: %s%sinclude: # in the order that a new machine needs\n  - %s\n",
			encode(newScalar(cmp.Or(toName(w.Host, "-"), "server"))), keys, strings.Join(names, "\n  - "))
		return w.create(filepath.Base(w.Manifest), []byte(text))
	}
	former, err := bounded.ReadFile(w.Manifest, bounded.Text)
	if err != nil {
		return err
	}
	text, ok := addInclude(string(former), names[0])
	if !ok {
		return fmt.Errorf("%s has no place for an include: write it as a map in YAML and UTF-8, with one item on each line under include", w.Manifest)
	}
	wasValid := w.Validate() == nil
	err = overwrite(w.Manifest, []byte(text))
	if err != nil || !wasValid {
		return err
	}
	err = w.Validate()
	if err != nil {
		return errors.Join(fmt.Errorf("the manifest would not load: %w; leave that resource out with --ignore", err), overwrite(w.Manifest, former))
	}
	return nil
}

// outline splits a manifest into its `include` items and everything else, to verify an edit.
type outline struct {
	key, under *yaml.Node // key and value nodes of `include`, or nil
	items      []string
	rest       string
}

func readOutline(text string) (o outline, ok bool) {
	top := parseTop(text)
	if top.Kind != yaml.MappingNode {
		return o, false
	}
	for pair := range slices.Chunk(top.Content, 2) {
		if pair[0].Value != "include" {
			o.rest += flatten(pair[0]) + flatten(pair[1])
			continue
		}
		o.key, o.under = pair[0], pair[1]
		items := []*yaml.Node{o.under}
		if o.under.Kind == yaml.SequenceNode {
			items = o.under.Content
		}
		for _, item := range items {
			o.items = append(o.items, flatten(item))
		}
	}
	return o, true
}

func flatten(n *yaml.Node) string {
	var b strings.Builder
	for _, under := range n.Content {
		b.WriteString(flatten(under))
	}
	return strconv.Quote(n.Value) + "(" + b.String() + ")"
}

// addInclude adds item to the manifest's `include` list by inserting text. It returns the first candidate edit that parses
// with that item added and nothing else changed.
func addInclude(text, item string) (string, bool) {
	before, ok := readOutline(text)
	if !ok {
		return "", false
	}
	added, _ := readOutline("include: " + item)
	for candidate := range proposeIncludes(text, item, before) {
		after, _ := readOutline(candidate)
		if after.rest == before.rest && slices.Equal(after.items, slices.Concat(before.items, added.items)) {
			return candidate, true
		}
	}
	return "", false
}

var (
	flowEnd     = model.Pattern(`^(.*?)(,?\s*\]\s*(#.*\s*)?)$`)
	singleValue = model.Pattern(`^(.*?include:\s+)(.*?)((\s+#.*)?\s*)$`)
)

func proposeIncludes(text, item string, o outline) iter.Seq[string] {
	ending := "\n"
	if strings.Contains(text, "\r\n") {
		ending = "\r\n"
	}
	lines, quoted := slices.Collect(strings.Lines(text)), strings.ReplaceAll(item, "$", "$$")
	return func(yield func(string) bool) {
		for i, line := range lines {
			var changed []string
			switch {
			case o.key == nil && strings.HasPrefix(line, "resources:"):
				changed = []string{"include:" + ending + "  - " + item + ending + line}
			case o.key == nil && i == len(lines)-1:
				changed = []string{strings.TrimSuffix(line, ending) + ending + "include:" + ending + "  - " + item + ending}
			case o.key == nil || i+1 < o.key.Line:
			case o.under.Kind != yaml.SequenceNode:
				changed = []string{singleValue().ReplaceAllString(line, "${1}[${2}, "+quoted+"]${3}")}
			case o.under.Style == yaml.FlowStyle:
				changed = []string{flowEnd().ReplaceAllString(line, "${1}, "+quoted+"${2}"), flowEnd().ReplaceAllString(line, "${1}"+quoted+"${2}")}
			default:
				changed = []string{strings.TrimSuffix(line, ending) + ending + strings.Repeat(" ", o.under.Column-1) + "- " + item + ending}
			}
			for _, other := range changed {
				if other != line && !yield(strings.Join(lines[:i], "")+other+strings.Join(lines[i+1:], "")) {
					return
				}
			}
		}
	}
}

// proposeChecks returns a `checks` block with one health check per website. when is appended to each entry.
func proposeChecks(sites []model.Site, when string) string {
	if len(sites) == 0 {
		return ""
	}
	text := "# These sites have answered during the capture. settle undoes a run after which a check fails.\n" +
		"# Without contains, the default site could pass in place of a site. Replace a text that can change, such as a date.\nchecks:\n"
	isTaken := map[string]bool{}
	for _, site := range sites {
		_, host, _ := strings.Cut(site.URL, "://")
		name := findFree("site-"+toName(host, "-"), "-", func(name string) bool { return isTaken[name] })
		isTaken[name] = true
		text += fmt.Sprintf("  %s: {url: %q, address: 127.0.0.1", name, site.URL)
		if site.Status != 0 {
			text += ", status: " + strconv.Itoa(site.Status)
		}
		if site.Title != "" {
			text += ", contains: " + strconv.Quote(site.Title)
		}
		text += when + "}\n"
	}
	return text
}

// proposeAccess returns a commented-out `access` block. Only the user can decide who must remain an admin, and from which
// addresses.
func proposeAccess(admins []string) string {
	if len(admins) == 0 {
		return ""
	}
	var names []string
	for _, name := range admins {
		names = append(names, strconv.Quote(name))
	}
	return "# These users can log in and become root. With this key, settle tests that they still can, and that nobody else can.\n" +
		"# If ssh is open only to some addresses, add those under from: see settle help access-guide.\n" +
		"# access: {admins: [" + strings.Join(names, ", ") + "], others: []}\n"
}
