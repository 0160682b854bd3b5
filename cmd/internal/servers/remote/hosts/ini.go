package hosts

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kballard/go-shellquote"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/model/spelling"
)

var (
	loginName      = model.Pattern(`^ansible_(ssh_)?(host|user|port|private_key_file)$`)
	sectionPattern = model.Pattern(`^\[\s*([^:\]\s]+)(?::(\w+))?\s*\]\s*([#;].*)?$`)
	// commentPattern captures the text before a comment, which starts at an unquoted # or at a ; after whitespace.
	commentPattern = model.Pattern(`^((?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|[^"'\\])*?)(?:\s*#|\s+;).*$`)
)

// section is an INI section, such as [web:vars].
type section struct {
	group *node  // nil before the first header
	kind  string // "children", "vars", or "" for a host list
}

// readINI reads an inventory in Ansible's INI format, which includes plain host lists.
func (b *builder) readINI(path, text string) error {
	b.isAnsible = true
	var in section
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r", "\n"), "\n") {
		pos := model.Pos{File: path, Line: i + 1, Column: 1}
		line = strings.TrimSpace(line)
		var err error
		switch header := sectionPattern().FindStringSubmatch(line); {
		case i == 0 && strings.HasPrefix(line, "#!"):
			err = refuse(pos, "this is a dynamic inventory, and it is not executable", "run chmod +x "+shelltext.Quote(path))
		case line == "" || line[0] == '#' || line[0] == ';':
		case header == nil:
			err = b.readLine(pos, line, in)
		case header[2] == "" || header[2] == "children":
			in = section{b.define(pos, header[1]), header[2]}
		case header[2] == "vars":
			in = section{b.group(pos, header[1]), header[2]}
		default:
			err = refuse(pos, fmt.Sprintf("unknown kind of section %q", header[2]), "write [GROUP], [GROUP:children] or [GROUP:vars]")
		}
		if err != nil {
			return err
		}
	}
	return b.checkDefined("has no section", "add [%s]")
}

// checkDefined rejects a group that appears only as a child or only has variables. If a typo created an empty group,
// --limit '!NAME' would silently exclude nothing.
func (b *builder) checkDefined(message, suggestion string) error {
	at := slices.IndexFunc(b.groups, func(g *node) bool { return !g.isDefined })
	if at < 0 {
		return nil
	}
	var known []string
	for _, g := range b.groups {
		if g.isDefined {
			known = append(known, g.name)
		}
	}
	g := b.groups[at]
	return refuse(g.pos, fmt.Sprintf("the group %q %s", g.name, message), cmp.Or(entry.DidYouMean(spelling.Suggest(g.name, known)), strings.Replace(suggestion, "%s", g.name, 1)))
}

func cutComment(line string) string {
	if !strings.ContainsAny(line, "#;") {
		return line
	}
	return commentPattern().ReplaceAllString(line, "$1")
}

func (b *builder) readLine(pos model.Pos, line string, in section) error {
	switch {
	case in.kind == "children":
		if child := b.group(pos, cutComment(line)); child.isDefined {
			child.join(in.group)
		} else {
			child.waiting = append(child.waiting, in.group)
		}
		return nil
	case in.kind == "vars":
		name, text, ok := strings.Cut(line, "=")
		if !ok {
			return refuse(pos, "a line under ["+in.group.name+":vars] has no =", "write NAME=VALUE")
		}
		if name = strings.TrimSpace(name); loginName().MatchString(name) { // Ansible keeps the comment in the value, which breaks the login
			text = cutComment(text)
		}
		return in.group.set(newVariable(pos, name, readLiteral(strings.TrimSpace(text))))
	case line[0] == '[' && !strings.Contains(line, ":"):
		return refuse(pos, fmt.Sprintf("%q is not the header of a group", line), "write [GROUP], without spaces")
	}
	return b.readHostLine(pos, cutComment(line), in.group)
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
		if !ok { // do not print the word: it may be part of a password
			return refuse(pos, "a word after "+first+" is not NAME=VALUE", "write one host on each line")
		}
		for _, host := range added {
			if err := host.set(newVariable(pos, name, readLiteral(text))); err != nil {
				return err
			}
		}
	}
	return nil
}

// set adds an Ansible variable to the host or group.
func (n *node) set(v Variable) error {
	if n.isGroup && v.Name == "ansible_group_priority" {
		var err error
		if n.priority, err = strconv.Atoi(v.node.Value); err != nil {
			return refuse(v.Pos, "ansible_group_priority is not a number", "write one such as 10")
		}
		return nil
	}
	if n.vars == nil {
		n.vars = &Layer{Path: v.Pos.File, IsAnsible: true}
	}
	n.vars.variables = append(n.vars.variables, v)
	return nil
}
