//go:build linux

package contract_test

import (
	"slices"
	"strings"
)

// site is in each sequence about undo: a file that a check reads after its reload.
var site = []declaration{
	{"file", "conf", "path: root/conf, content: TEXT"},
	{"exec", "load", "command: 'RAN; cp root/conf live || rm -f live', refreshonly: true, subscribe: file#conf"},
}

// undoTopics join the other topics in a sequence about undo.
var undoTopics = []topic{
	{resources: []declaration{ // settle guesses from these paths who may log in
		{"file", "grant", `path: root/sudoers.d/TEXT, content: "TEXT ALL=(ALL) ALL\n"`},
		{"file", "admins", `path: root/sudoers.d/admins, content: "ana ALL=(ALL) ALL\nTEXT ALL=(ALL) ALL\n"`},
		{"file", "allow", `path: root/sshd_config.d/allow.conf, content: "AllowUsers ana TEXT\n"`},
	}},
	{resources: []declaration{ // without undo, it pins its neighbours
		{"exec", "upgrade", "command: 'RAN; echo TEXT >schema', unless: grep -qx TEXT schema"},
	}},
	{resources: []declaration{{"exec", "kill", "command: 'rm -f kills; kill -9 $PPID', onlyif: test -e kills"}}},
}

const undoSetup = `
mkdir root/sudoers.d root/sshd_config.d; echo 'Include sshd_config.d/*.conf' >root/sshd_config`

// randomChecks become worse by a changed file, by a new file, by a removal, and by no change of the run.
var randomChecks = []string{
	"site: {patience: 0, command: 'grep -qsx text0 live'}",
	"covering: {patience: 0, command: 'grep -qsx text0 live', covers: [exec#load]}",
	"fresh: {patience: 0, provider: shell, command: '! grep -qs text1 live root/one root/etc/two'}",
	"present: {patience: 0, command: 'test -e root/one -o -e root/a/three'}",
	"foreign: {patience: 0, command: 'test ! -e broken'}",
	"watching: {patience: 0, command: 'grep -qsx text0 live', undo: false}",
}

// undoAccidents join the other accidents.
var undoAccidents = []string{"touch kills", "touch kills", "echo edited >root/conf"}

// chooseUndoSequence returns steps with checks that fail, automatic undos, holds, kills and settle undo.
func (d dice) chooseUndoSequence() sequence {
	s := sequence{Files: flagType, Setup: sequenceSetup + undoSetup}
	chosen := slices.Concat(
		slices.DeleteFunc(slices.Clone(topics), func(topic) bool { return !d.oneIn(8) }),
		slices.DeleteFunc(slices.Clone(undoTopics), func(topic) bool { return d.oneIn(2) }))
	head := d.chooseUndoHead()
	var resources []declaration
	var facts string
	for i := range 3 + d.IntN(3) {
		var next step
		switch {
		case i == 0:
			resources, facts = d.chooseUndoResources(chosen, "text0")
		case d.oneIn(4):
			next.Undo = true
		case i == 1 || d.oneIn(4):
			resources, facts = d.chooseUndoResources(chosen, d.pick("text0", "text1", "text1"))
		case d.oneIn(2):
			resources = d.editSome(resources)
		} // otherwise the manifest stays, and may meet a hold
		next.Manifest = head + facts + formatResources(resources)
		if i > 0 {
			d.varyUndoStep(&next, resources)
		}
		if !next.Saved && d.oneIn(5) {
			next.Release = "step"
		}
		s.Steps = append(s.Steps, next)
	}
	return s
}

func (d dice) chooseUndoHead() string {
	head := "name: random\ndefaults: {exec: {provider: shell}}\n" + d.pick("", "prune: true\n", "prune: true\n")
	head += d.pick("", "", "", "", "undo: manual\n")
	head += "checks:\n"
	for _, at := range d.Perm(len(randomChecks))[:1+d.IntN(3)] {
		head += "  " + randomChecks[at] + "\n"
	}
	return head
}

// chooseUndoResources returns a manifest whose site has a text, and the key facts.
func (d dice) chooseUndoResources(chosen []topic, text string) (_ []declaration, facts string) {
	resources, facts := d.addTopics(randomResources(d.Rand), chosen)
	for _, r := range site {
		r.properties = strings.NewReplacer("TEXT", text, "RAN", "echo >>ran/load").Replace(r.properties)
		resources = append(resources, r)
	}
	for i := range resources {
		r := &resources[i]
		switch {
		case r.kind == "exec":
			r.properties += d.pick("", ", undo: again", ", undo: again", ", undo: again", ", undo: skip", ", undo: 'echo >>ran/undo'")
		case d.oneIn(15):
			r.properties += ", undo: false"
		}
	}
	return resources, facts
}

// editSome changes the text of a few resources, or removes a few: a correction, or an unrelated change.
func (d dice) editSome(resources []declaration) []declaration {
	if d.oneIn(3) {
		isSite := func(r declaration) bool { return r.name == "load" }
		load := resources[slices.IndexFunc(resources, isSite)]
		resources = d.dropSome(resources)
		if !slices.ContainsFunc(resources, isSite) { // a check covers it
			resources = append(resources, load)
		}
		return resources
	}
	swap := strings.NewReplacer("content: text0", "content: text1", "content: text1", "content: text0", `"text0\n"`, `"text1\n"`)
	for i := range resources {
		if d.oneIn(2) {
			resources[i].properties = swap.Replace(resources[i].properties)
		}
	}
	return resources
}

// varyUndoStep chooses the accident and the flags of a step.
func (d dice) varyUndoStep(s *step, resources []declaration) {
	if d.oneIn(2) {
		s.Before = d.pick(slices.Concat(accidents, undoAccidents)...)
	}
	switch {
	case s.Undo:
		s.Flags = d.pick("", "", "--force", "--only=file#conf")
	case d.oneIn(3):
		s.Flags = d.chooseFlags(resources, false)
	case d.oneIn(4):
		s.Flags = d.pick("--again", "--again", "--undo=manual", "--undo=never")
	default:
		s.Saved = d.oneIn(5)
	}
}
