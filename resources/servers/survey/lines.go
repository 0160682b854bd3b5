package survey

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/credentials"
	"github.com/settle-cm/settle/resources/servers/edit"
	"github.com/settle-cm/settle/resources/servers/textedit"
)

// maxLines is the most edits to capture as `line` resources. Beyond that, a whole `file` is more readable.
const maxLines = 6

// maxPartLines replaces maxLines if the manifest already declares lines in the file.
const maxPartLines = 100

// declareLines tries to capture an edited file as `line` resources, and reports whether it succeeded.
func (s *survey) declareLines(ctx context.Context, found *finding) bool {
	f, limit := found.file, maxLines
	if found.isPart { // a whole `file` would conflict with the declared lines
		limit = maxPartLines
	}
	original, ok := s.findOriginal(ctx, f.path)
	var lines []textedit.Derived
	if ok && !dependsOnOrder(f) {
		lines = textedit.Derive(original, string(f.content), limit)
	}
	lines = slices.DeleteFunc(lines, func(l textedit.Derived) bool {
		return s.cover.lines[f.path][l.Text] != nil || s.cover.hasLine(f.path, l.Former)
	})
	isUnfit := func(l textedit.Derived) bool {
		isSuccessor := func(other textedit.Derived) bool { return other.IsKeyed && other.Match.MatchString(l.Former) }
		return !s.standsAlone(f.path, l) || !l.IsKeyed && slices.ContainsFunc(lines, isSuccessor) // or two resources would manage one setting
	}
	if len(lines) == 0 || slices.ContainsFunc(lines, isUnfit) || s.explainLostLine(f.path, string(f.content)) != "" {
		return false
	}
	found.drafts, found.obstacle = nil, ""
	for _, l := range lines {
		s.declareLine(found, l)
	}
	return true
}

// exposesSecret reports whether a drafted line has a secret in a file that everyone can read. Such a line needs a `file`
// resource with the mode.
func (f *finding) exposesSecret() bool {
	return !kit.IsPrivate(f.file.Mode) && slices.ContainsFunc(f.drafts, func(d model.Draft) bool {
		return slices.ContainsFunc(d.Settings, func(setting model.Setting) bool { return setting.IsSecret })
	})
}

var matchBlock = model.Pattern(`(?im)^[ \t]*Match\s`)

// dependsOnOrder reports whether line order in the file affects access, as in sudoers, or sshd_config with Match blocks.
func dependsOnOrder(f *file) bool {
	return model.FindGrantor(f.path) == "sudo" || model.FindGrantor(f.path) == "sshd" && matchBlock().Match(f.content)
}

// standsAlone reports whether an edit makes a safe `line` resource. A setting needs a `match` on its name, or changing the
// value later would leave the previous line in effect.
func (s *survey) standsAlone(name string, l textedit.Derived) bool {
	switch {
	case l.Absent || isComment(l.Text):
		return true
	case l.Former == "" && s.isSecretLine(name, l.Text): // `match` would reveal the line's first word
		return l.IsKeyed && settingName().MatchString(l.Text) && !credentials.HasSecretName(name)
	}
	return l.IsKeyed
}

// isComment reports whether line is a comment or blank.
func isComment(line string) bool {
	return strings.ContainsAny((strings.TrimSpace(line) + "#")[:1], "#;")
}

// settingName matches a line that starts with a plain setting name, which is not secret even if the value is.
var settingName = model.Pattern(`^\s*[A-Za-z_.-]{2,30}[ \t=]`)

func (s *survey) declareLine(found *finding, l textedit.Derived) {
	name := found.file.path
	isSecret := !l.Absent && s.isSecretLine(name, l.Text)
	key := textedit.FindKey(l.Former)
	if l.IsKeyed {
		key = textedit.FindKey(l.Text)
	}
	ref := model.Ref{Type: "line", Name: strings.TrimSpace(name + " " + key)}
	stem := ref.Name
	for n := 2; s.isTaken(ref) || slices.ContainsFunc(found.drafts, func(d model.Draft) bool { return d.Ref == ref }); n++ {
		ref.Name = fmt.Sprint(stem, " ", n)
	}
	found.drafts = append(found.drafts, model.Draft{Ref: ref, IsOwnable: isAdded(l) && found.mayOwn()})
	set(found, "path", name)
	set(found, "line", l.Text).IsSecret = isSecret
	if l.Absent {
		set(found, "ensure", "absent")
	}
	if l.IsKeyed && l.Place == (textedit.Place{}) && model.FindGrantor(name) == "sshd" {
		l.Before = regexp.MustCompile(`(?i)^\s*Match\s`) // at the end, the line could fall into a future Match block
	}
	for i, pattern := range []*regexp.Regexp{l.Match, l.After, l.Before} {
		if pattern != nil {
			set(found, []string{"match", "insert_after", "insert_before"}[i], pattern.String())
		}
	}
}

// isTaken reports whether the manifest already has a resource named ref.
func (s *survey) isTaken(ref model.Ref) bool {
	return s.ask.Manifest != nil && slices.ContainsFunc(s.ask.Manifest.Resources, func(r model.Resource) bool {
		return r.Ref == ref && r.Off == nil
	})
}

// hasLine reports whether a declared resource writes, replaces or removes this line of the file.
func (c *cover) hasLine(name, line string) bool {
	return line != "" && (c.lines[name][line] != nil || slices.ContainsFunc(c.pieces[name], func(part string) bool { return edit.IsAbout(part, line) }))
}

// hasAdded reports whether a declared resource accounts for a line that was added to the file: it writes the line, or
// matches it and its own line is still missing.
func (c *cover) hasAdded(name, line string, present map[string][]string) bool {
	return c.lines[name][line] != nil || slices.ContainsFunc(c.pieces[name], func(part string) bool {
		isDone := func(declared string) bool { return present[declared] != nil && edit.IsAbout(part, declared) }
		return edit.IsAbout(part, line) && !slices.ContainsFunc(slices.Collect(maps.Keys(c.lines[name])), isDone)
	})
}

// coversLines reports whether the manifest's `line` and `block` resources account for every setting that differs from the
// packaged file.
func (s *survey) coversLines(ctx context.Context, found *finding) bool {
	name := found.file.path
	original, isKnown := s.findOriginal(ctx, name)
	before, after := textedit.Locate(original), textedit.Locate(string(found.file.content))
	count := max(
		countUnexplained(before, after, func(line string) bool { return s.cover.hasLine(name, line) }),
		countUnexplained(after, before, func(line string) bool { return s.cover.hasAdded(name, line, after) }),
	)
	if count > 0 && !isKnown {
		s.addGap(name, "only some of its lines are declared, and there is no original to compare the others with")
		return true
	}
	found.isPart, found.Reason = true, model.CountNoun(count, "line")+" beside the declared ones"
	found.obstacle = cmp.Or(s.explainLostLine(name, string(found.file.content)),
		"its other lines cannot be declared one by one: take its lines and blocks out of the manifest, "+
			"also from subscribe, and run "+posix.Join([]string{"settle", "capture", name}))
	return count == 0
}

// explainLostLine returns a message if a declared line is missing from the file, or else "". A new line may be an edited
// version of the missing line, and capturing it would make an apply write both.
func (s *survey) explainLostLine(name, text string) string {
	present := textedit.Locate(text)
	for _, line := range slices.Sorted(maps.Keys(s.cover.lines[name])) {
		if present[line] == nil {
			return "a declared line was changed or is not applied yet: first correct or apply " + locate(s.cover.lines[name][line])
		}
	}
	return ""
}

func countUnexplained(lines, others map[string][]string, isDeclared func(string) bool) (count int) {
	for line := range lines {
		_, isHeader := textedit.SectionOf(line)
		if !isHeader && !isComment(line) && others[line] == nil && !isDeclared(line) {
			count++
		}
	}
	return count
}

// findHostLines adds findings for the /etc/hosts lines that name other hosts.
func (s *survey) findHostLines() {
	const hosts = "/etc/hosts"
	owner, _ := s.cover.findOwner(hosts)
	if owner != nil || s.isNamed(hosts) || !s.isByHand(hosts, dates(hosts).Written()) {
		return
	}
	text := string(s.read(hosts))
	outsideBlocks := textedit.Locate(text)
	for line := range strings.SplitSeq(text, "\n") {
		words := strings.Fields(line)
		if !namesOtherHost(words) || !isText(line) || outsideBlocks[line] == nil || s.cover.hasLine(hosts, line) {
			continue
		}
		ref := model.Ref{Type: "line", Name: hosts + " " + words[0] + " " + words[1]}
		f := s.add(model.Object{Kind: ref.Type, Name: ref.Name}, ref, model.FoundUnsure, "the image may have had it")
		f.subject, f.obstacle = "system", cmp.Or(s.explainLostLine(hosts, text), s.explainLeft(f, model.PathObject(hosts)))
		set(f, "path", hosts)
		set(f, "line", line)
	}
}

func namesOtherHost(words []string) bool {
	if len(words) < 2 {
		return false
	}
	_, err := netip.ParseAddr(words[0])
	own, _ := os.Hostname() // on error, this host's own line is listed too
	own, _, _ = strings.Cut(own, ".")
	return err == nil && words[0] != "127.0.1.1" && !slices.ContainsFunc(words[1:], func(name string) bool {
		short, _, _ := strings.Cut(name, ".")
		return short == own || short == "localhost" || strings.HasPrefix(name, "ip6-")
	})
}
