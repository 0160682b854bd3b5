package hosts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

var (
	sectionPattern = model.Pattern(`^\[\s*([^:\]\s]+)(?::(\w+))?\s*\]\s*([#;].*)?$`)
	// The first group ends before a comment. A # between quotes or inside a word begins none.
	commentPattern = model.Pattern(`^((?:"[^"]*"|'[^']*'|[^"'])*?)\s+[#;].*$`)
)

// section is the part of an INI file that a line is in.
type section struct {
	group *node  // nil before the first header
	kind  string // "" for hosts, children or vars
}

// readINI reads an inventory in Ansible's INI format. A file with one host on each line is one.
func (b *builder) readINI(path, text string) error {
	b.isAnsible = true
	var in section
	defined := map[string]bool{groupAll: true, groupUngrouped: true}
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r", "\n"), "\n") {
		pos := model.Pos{File: path, Line: i + 1, Column: 1}
		line = strings.TrimSpace(line)
		var err error
		switch header := sectionPattern().FindStringSubmatch(line); {
		case i == 0 && strings.HasPrefix(line, "#!"):
			err = refuseDynamic(pos)
		case line == "" || line[0] == '#' || line[0] == ';':
		case header == nil:
			err = b.readLine(pos, commentPattern().ReplaceAllString(line, "$1"), in)
		case header[2] == "" || header[2] == "children" || header[2] == "vars":
			in = section{b.group(pos, header[1]), header[2]}
			defined[header[1]] = defined[header[1]] || header[2] != "vars"
		default:
			err = refuse(pos, fmt.Sprintf("unknown kind of section %q", header[2]), "write [GROUP], [GROUP:children] or [GROUP:vars]")
		}
		if err != nil {
			return err
		}
	}
	return b.checkDefined(defined)
}

// checkDefined refuses a group that is only a child, or only has variables. As an empty group, a
// mistyped name would let --limit '!NAME' reach the hosts that it was to spare.
func (b *builder) checkDefined(defined map[string]bool) error {
	known := slices.DeleteFunc(slices.Sorted(maps.Keys(defined)), func(name string) bool { return !defined[name] })
	for _, g := range b.groups {
		if !defined[g.name] {
			return refuse(g.pos, fmt.Sprintf("the group %q has no section", g.name), cmp.Or(entry.DidYouMean(spelling.Suggest(g.name, known)), "add ["+g.name+"]"))
		}
	}
	return nil
}

func refuseDynamic(pos model.Pos) error {
	return refuse(pos, "this is a dynamic inventory, and settle reads only static ones", "save its hosts with ansible-inventory -i "+pos.File+" --list --yaml >hosts.yaml")
}

func (b *builder) readLine(pos model.Pos, line string, in section) error {
	switch {
	case in.kind == "children":
		b.group(pos, line).join(in.group)
		return nil
	case in.kind == "vars":
		name, text, ok := strings.Cut(line, "=")
		if !ok {
			return refuse(pos, "a line under ["+in.group.name+":vars] has no =", "write NAME=VALUE")
		}
		return b.setAnsible(in.group, Variable{strings.TrimSpace(name), pos}, strings.Trim(text, " \t\"'"))
	case line[0] == '[' && !strings.Contains(line, ":"):
		return refuse(pos, fmt.Sprintf("%q is not the header of a group", line), "write [GROUP], without spaces")
	}
	return b.readHostLine(pos, line, in.group)
}

func (b *builder) readHostLine(pos model.Pos, line string, group *node) error {
	first := strings.Fields(line)[0]
	added, err := b.addHosts(pos, first, group)
	if err != nil {
		return err
	}
	words, err := shellquote.Split(line[len(first):])
	if err != nil {
		return refuse(pos, "a quote is not closed", "close it")
	}
	for _, word := range words {
		name, text, ok := strings.Cut(word, "=")
		if !ok { // the word is not shown: it may be a part of a password
			return refuse(pos, "a word after "+first+" is not NAME=VALUE", "write one host on each line")
		}
		for _, host := range added {
			if err := b.setAnsible(host, Variable{name, pos}, text); err != nil {
				return err
			}
		}
	}
	return nil
}
