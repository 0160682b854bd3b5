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

// Inventory values take precedence over `vars_from` and the environment. But teams that migrate from Ansible often leave
// outdated encrypted files in the inventory, and pass the current secrets in one of those two ways. So a sops-encrypted
// inventory value is skipped in that case, and an overriding vault value gets a note.

const removeOutdated = "remove the value that is out of date"

// displaced records the values from `vars_from` and the environment that the inventory overrode.
type displaced struct {
	variables []*variable // in file order
	values    map[*variable]given
	opened    map[string]string // plaintext of the !vault values decrypted so far, by ciphertext

	isVarsFromLocked bool // a `vars_from` file was not decrypted, so it may set any variable
}

// findOwnSource returns the source of the variable's value, or "" if the value is unset, a default, or from the inventory.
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

// skipsSops reports whether to ignore an inventory value because it is encrypted with sops and another source sets the
// variable too.
func (e *Env) skipsSops(v *variable, f *parse.File, key, n *yaml.Node) bool {
	if !slices.ContainsFunc(outside.ListCiphertexts(n), outside.IsSopsValue) {
		return false
	}
	source := v.findOwnSource()
	if source == "" {
		return e.displaced.isVarsFromLocked && v.given.value == nil // the undecrypted file may set it
	}
	message := fmt.Sprintf("settle does not read this value of sops, and %s gives %s too", source, v.name)
	e.note(f.Pos(key), message, removeOutdated)
	return true
}

// keepDisplaced saves a variable's value before the inventory overrides it.
func (e *Env) keepDisplaced(v *variable) {
	if v.given.value == nil || v.findOwnSource() == "" {
		return
	}
	e.displaced.variables = append(e.displaced.variables, v)
	e.displaced.values = entry.Put(e.displaced.values, v, v.given)
}

// keepOpened saves the plaintext of a !vault value if NoteDisplaced may need to compare it.
func (d *displaced) keepOpened(ciphertext, text string) {
	if len(d.variables) > 0 {
		d.opened = entry.Put(d.opened, ciphertext, text)
	}
}

// NoteDisplaced adds and returns a note for each inventory vault value that overrides a different value from `vars_from` or
// the environment. Call it at the end of a load. It evaluates nothing, because that would change the manifest's hash and
// which secrets are sent to a host.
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

// findVault returns v's value if it comes from a vault in the inventory, or nil. It follows the common Ansible indirection
// `password: "{{ vault_password }}"`.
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

// differs reports whether a vault value is known to differ from the value that it overrides.
func (e *Env) differs(v *variable, vault, lower given) bool {
	winner, isKnown := readClear(vault, func(n *yaml.Node) (string, bool) {
		text, isRead := e.displaced.opened[n.Value] // do not decrypt an unused value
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

// readClear returns the unevaluated value of g, with its encrypted parts decrypted by open. It returns false if a part
// cannot be decrypted or was not sent to this host.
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

// isSameValue compares two values. Scalars are compared as strings, because environment variables have no types.
func isSameValue(a, b any) bool {
	textA, isScalarA := value.Text(a)
	textB, isScalarB := value.Text(b)
	if isScalarA && isScalarB {
		return textA == textB
	}
	return value.JSON(a) == value.JSON(b)
}
