package hosts

import (
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// IsVault reports whether the layer is a file that ansible-vault has encrypted, and that no .age file replaces.
func (l *Layer) IsVault() bool { return l.load().isVault }

// HasSops reports whether any part of the value is encrypted with sops.
func (v *Variable) HasSops() bool {
	return slices.ContainsFunc(outside.ListCiphertexts(v.node), outside.IsSopsValue)
}

// Locked returns why the layer's vault file could not be decrypted, or nil.
func (l *Layer) Locked() error { return l.load().locked }

// IsSpared reports whether the vault is still encrypted only because this command, such as `settle validate`, skips its
// password. Loading the manifest then adds a note.
func (l *Layer) IsSpared() bool { return isSpared(l.Locked()) }

func isSpared(err error) bool {
	locked, ok := errors.AsType[*vault.Locked](err)
	return ok && locked.IsSpared
}

// openVault decrypts and parses the vault file. Errors never quote the plaintext.
func (l *Layer) openVault() {
	l.isVault, l.locked = true, errors.New("it is encrypted with ansible-vault")
	if l.vault == nil {
		return
	}
	var text []byte
	if text, l.locked = l.vault.Decrypt(l.text); l.locked != nil {
		return
	}
	var err error
	if l.variables, err = ListVariables(l.Path, text); err != nil {
		l.locked = model.NewAdvice("the decrypted text is not a valid map of values", "correct it with ansible-vault edit "+l.Path)
	}
	for i := range l.variables {
		l.variables[i].isSecret = true
	}
}

// checkVaults rejects a host if a password is available but does not decrypt one of its vaults, since defaults would
// silently replace its secrets.
func (l *loginReader) checkVaults() {
	for _, layer := range l.host.Layers {
		err := layer.Locked()
		locked, isLocked := errors.AsType[*vault.Locked](err)
		if err != nil && layer.vault != nil && (!isLocked || locked.HasTried) {
			advice := model.AdviceOf(err)
			l.fail(model.Pos{File: layer.Path}, advice.Message, advice.Suggestion)
		}
	}
}

// ListReplaceable returns the host's last undecrypted vault, and the variables that it might override: those that are
// declared or used, and that no later file sets. listEncrypted returns the variable names in an .age file.
func (h *Host) ListReplaceable(declared []string, isUsed func(name string) bool, listEncrypted func(path string) []string) (closed *Layer, names []string) {
	isSettled := map[string]bool{}
	for _, l := range h.Layers {
		switch {
		case l.IsAnsible && l.Locked() != nil:
			closed, isSettled = l, map[string]bool{}
		case closed == nil:
		case l.IsEncrypted():
			for _, name := range listEncrypted(l.Path) {
				isSettled[name] = true
			}
		default:
			for _, v := range l.Variables() {
				isSettled[v.Name] = !hasNode(v.node, hasFallback) && (h.MergedBy == "" || parse.Target(v.node).Kind != yaml.MappingNode)
			}
		}
	}
	if closed == nil {
		return nil, nil
	}
	names = slices.Clone(declared)
	for v := range h.findUsed(isUsed) {
		names = append(names, v.Name)
	}
	slices.Sort(names)
	return closed, slices.DeleteFunc(slices.Compact(names), func(name string) bool { return isSettled[name] })
}

// findClosedAbove returns an undecrypted vault that takes precedence over winner and so might override the variable, or
// nil. It skips ansible_* variables except ansible_host, because their rarely set aliases are looked up first.
func (r *Reader) findClosedAbove(h *Host, name string, winner *Layer) *Layer {
	if r.Withhold == nil {
		return nil
	}
	if strings.HasPrefix(name, "ansible_") && name != "ansible_host" {
		return nil
	}
	for _, l := range h.Layers[slices.Index(h.Layers, winner)+1:] {
		if l.IsAnsible && l.Locked() != nil && !l.IsSpared() {
			return l
		}
	}
	return nil
}

var fallbackWord = model.Pattern(`\|\s*(default|d)\b|\b(un)?defined\b`)

// hasFallback reports whether n is a Jinja template that tolerates an undefined variable.
func hasFallback(n *yaml.Node) bool { return isTemplate(n) && fallbackWord().MatchString(n.Value) }

// NoteLocked returns a note for the user that the vault could not be decrypted.
func (l *Layer) NoteLocked() model.Problem {
	p := model.Problem{File: l.Path, Note: true, Advice: model.AdviceOf(l.Locked())}
	p.Message = "settle reads no value and no login from this file, because " + p.Message
	return p
}

// NoteVaults returns one note for each vault that could not be decrypted. It skips hosts that already have an error in
// Stopped.
func NoteVaults(selected []Host) (notes model.Problems) {
	seen := map[*Layer]bool{}
	for i := range selected {
		for _, l := range selected[i].Layers {
			if l.IsAnsible && !seen[l] && selected[i].Stopped == nil && l.Locked() != nil {
				seen[l], notes = true, append(notes, l.NoteLocked())
			}
		}
	}
	return notes
}

// reveal returns the variable's plaintext value. If Withhold is set, the value may be sent to other hosts, so a vault value
// is an error.
func (r *Reader) reveal(h *Host, v *Variable) (*yaml.Node, error) {
	ciphertexts := outside.ListCiphertexts(v.node)
	isInVault := slices.ContainsFunc(h.findParts(v.Name), func(part *Variable) bool { return part.isSecret })
	switch {
	case v.HasSops():
		advice := outside.ExplainSops("it", v.Pos.File)
		return nil, model.NewAdvice(advice.Message, advice.Suggestion)
	case !isInVault && ciphertexts == nil:
		return v.node, nil
	case r.Withhold != nil:
		return nil, errors.New("it is encrypted with ansible-vault, and the inventory shows no secrets")
	}
	r.secretReads++
	return r.openValues(v.node)
}

// openValues returns a copy of n with each !vault value decrypted. The plaintext is tagged !unsafe, so it is never rendered
// as a template.
func (r *Reader) openValues(n *yaml.Node) (*yaml.Node, error) {
	opened := *parse.Target(n)
	if outside.IsVaultValue(&opened) && r.inv.options.Vault != nil {
		text, err := r.inv.options.Vault.Decrypt([]byte(opened.Value))
		r.hasSpared = r.hasSpared || isSpared(err)
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: parse.UnsafeTag, Style: yaml.TaggedStyle, Value: string(text)}, err
	}
	opened.Content = slices.Clone(opened.Content)
	for i, child := range opened.Content {
		var err error
		if opened.Content[i], err = r.openValues(child); err != nil {
			return nil, err
		}
	}
	return &opened, nil
}

// ListVaultValues returns the ciphertext of each !vault value of a host.
func (h *Host) ListVaultValues() (texts []string) {
	for _, l := range h.Layers {
		for _, v := range l.Variables() {
			for _, n := range outside.ListCiphertexts(v.node) {
				if outside.IsVaultValue(n) {
					texts = append(texts, n.Value)
				}
			}
		}
	}
	return texts
}

// Redact masks, in text, the host's connection settings that came from a vault.
func (h *Host) Redact(text string) string {
	if len(h.secrets) == 0 {
		return text
	}
	if slices.Contains(h.secrets, text) { // covers secrets that are too short for the redactor
		return "***"
	}
	redactor, _ := secret.New(h.secrets)
	return redactor.Redact(text)
}
