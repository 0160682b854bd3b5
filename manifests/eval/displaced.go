package eval

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// The inventory wins over vars_from and the environment. A team that comes from Ansible often keeps its
// former encrypted files in the inventory, and gives settle the present secrets in one of these two ways.
// So a value of sops yields to them, and a vault that replaces one of them gets a note.

const removeOutdated = "remove the value that is out of date"

// displaced has the values of vars_from and of the environment that the inventory has replaced.
type displaced struct {
	variables []*variable // in the order of the files
	values    map[*variable]given
	opened    map[string]string // the clear text of the !vault values that the load has read, by ciphertext

	isVarsFromLocked bool // a file under vars_from was not opened, so it may have any value
}

// findOwnSource returns where a variable has a value from that is neither a default nor the inventory's, or "".
func (v *variable) findOwnSource() string {
	if v.isOfInventory || v.given.value == (value.Null{}) {
		return ""
	}
	if v.given.value != nil {
		return v.by
	}
	if v.role != nil && v.role.isOverInventory && v.fallback != nil {
		return v.role.file.Path
	}
	return ""
}

// GivenNames returns the variables that have a value from another source than a default or the inventory,
// or that may have one in a file under vars_from that was not opened.
func (e *Env) GivenNames() (names []string) {
	for _, v := range e.vars.list {
		if e.displaced.isVarsFromLocked || v.findOwnSource() != "" {
			names = append(names, v.name)
		}
	}
	return names
}

// skipsSops reports whether a variable goes without a value of the inventory, because sops has encrypted that
// value and another source gives one.
func (e *Env) skipsSops(v *variable, f *parse.File, key, n *yaml.Node) bool {
	if !slices.ContainsFunc(outside.ListCiphertexts(n), outside.IsSopsValue) {
		return false
	}
	source := v.findOwnSource()
	if source == "" {
		return e.displaced.isVarsFromLocked && v.given.value == nil // a load with the key decides
	}
	message := fmt.Sprintf("settle does not read this value of sops, and %s gives %s too", source, v.name)
	e.note(f.Pos(key), message, removeOutdated)
	return true
}

// keepDisplaced remembers the value that a variable is about to lose to the inventory.
func (e *Env) keepDisplaced(v *variable) {
	if v.given.value == nil || v.findOwnSource() == "" {
		return
	}
	e.displaced.variables = append(e.displaced.variables, v)
	e.displaced.values = entry.Put(e.displaced.values, v, v.given)
}

// keepOpened remembers the clear text of a !vault value, if a comparison may need it.
func (d *displaced) keepOpened(ciphertext, text string) {
	if len(d.variables) > 0 {
		d.opened = entry.Put(d.opened, ciphertext, text)
	}
}

// NoteDisplaced notes each vault of the inventory that replaces a different value of vars_from or of the
// environment, and returns these notes. It is for the end of a load. It evaluates nothing, because that would
// change the hash of the manifest and the secrets that a host gets.
func (e *Env) NoteDisplaced() (notes model.Problems) {
	for _, v := range e.displaced.variables {
		lower := e.displaced.values[v]
		vault := e.findVault(v)
		if vault == nil || !e.differs(v, *vault, lower) {
			continue
		}
		message := fmt.Sprintf("%s comes from the vault %s, and replaces a different value from %s", v.name, vault.by, lower.by)
		note := entry.Subject{Property: "vars"}.Problem(v.at, message, removeOutdated)
		note.Note = true
		e.sink.Note(note)
		notes = append(notes, note)
	}
	return notes
}

var onlyName = model.Pattern(`^\{\{\s*(\w+)\s*\}\}$`)

// findVault returns the value in a vault of the inventory that a variable has, or nil. It follows values such
// as {{ vault_password }}, by which Ansible's inventories name the variables of their vaults.
func (e *Env) findVault(v *variable) *given {
	seen := map[*variable]bool{}
	for v != nil && v.isOfInventory && !seen[v] {
		seen[v] = true
		named := onlyName().FindStringSubmatch(parse.Target(v.node).Value)
		if named != nil && v.given.deferred != nil {
			v = e.findPassed(named[1])
			continue
		}
		if v.isInVault || slices.ContainsFunc(outside.ListCiphertexts(v.node), outside.IsVaultValue) {
			return &v.given
		}
		break
	}
	return nil
}

// differs reports whether the value of a vault is known to differ from a lower value of a variable.
func (e *Env) differs(v *variable, vault, lower given) bool {
	winner, isKnown := readClear(vault, func(n *yaml.Node) (string, bool) {
		text, isRead := e.displaced.opened[n.Value] // a value that nothing reads stays closed
		return text, isRead
	})
	if !isKnown {
		return false
	}
	loser, isKnown := e.readDisplaced(v, lower)
	return isKnown && !isSameValue(winner, loser)
}

// readDisplaced returns the value that a variable would have without the inventory, and whether that is known.
func (e *Env) readDisplaced(v *variable, lower given) (any, bool) {
	if text, isText := lower.value.(string); isText && lower.node == nil {
		if typed, err := v.readSetting(text); err == nil {
			return typed, true
		}
		return text, true
	}
	return readClear(lower, func(n *yaml.Node) (string, bool) {
		if !outside.IsVault([]byte(n.Value)) || e.files.Decrypt == nil {
			return "", false
		}
		text, err := e.files.Decrypt(lower.by, []byte(n.Value))
		return string(text), err == nil
	})
}

// readClear returns a value of a file as it is written, with its ciphertexts opened. It returns false
// if one of them stays closed, or if this host has not got a part of the value.
func readClear(g given, open func(*yaml.Node) (string, bool)) (any, bool) {
	isKnown := true
	written := outside.WrittenWith(g.givenIn, g.node, func(n *yaml.Node) (any, bool) {
		if n.Value == outside.Withheld {
			isKnown = false
			return nil, false
		}
		if !outside.IsCiphertext(n) {
			return nil, false
		}
		text, isOpen := open(n)
		isKnown = isKnown && isOpen
		return text, true
	})
	return written, isKnown
}

// isSameValue compares scalars by their texts, because the environment does not tell 5432 from "5432".
func isSameValue(a, b any) bool {
	textA, isScalarA := value.Text(a)
	textB, isScalarB := value.Text(b)
	if isScalarA && isScalarB {
		return textA == textB
	}
	return value.JSON(a) == value.JSON(b)
}
