package eval

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

const wasNotSent = " was not sent to this host, because settle on your machine found no reference to it"

// openValue decrypts a variable's encrypted value and marks the plaintext as secret. If ok is false and mistake is nil, the
// key is missing and loading continues without the value.
func (e *Env) openValue(name string, f *parse.File, n *yaml.Node) (text string, mistake *model.Advice, ok bool) {
	data, err := []byte(nil), errors.New("decrypting is not possible here")
	switch {
	case outside.IsSopsValue(n):
		return "", new(outside.ExplainSops(name, f.Path)), false
	case n.Value == outside.Withheld:
		return "", &model.Advice{Message: name + wasNotSent}, false
	case !outside.IsVault([]byte(n.Value)):
		err = model.NewAdvice("the value after !vault does not begin with $ANSIBLE_VAULT", "paste all that ansible-vault encrypt_string prints")
	case e.files.Decrypt != nil:
		data, err = e.files.Decrypt(f.Path, []byte(n.Value))
	}
	switch {
	case err == nil:
		e.hide(string(data))
		e.displaced.keepOpened(n.Value, string(data))
		return string(data), nil, true
	case e.files.MaySkip != nil && e.files.MaySkip(err):
		e.locked = true
		e.note(f.Pos(n), fmt.Sprintf("%s is not checked, because %v", name, err), "")
		return "", nil, false
	}
	advice := model.AdviceOf(err)
	advice.Message = "decrypt " + name + ": " + advice.Message
	return "", &advice, false
}

// addSecret marks text for redaction. It skips the outside.Withheld placeholder and vault ciphertext, whose many lines
// would slow the redactor down.
func (e *Env) addSecret(text string) {
	if !isPlaceholder(text) {
		e.secrets.Add(text)
		e.rated.declared = entry.Put(e.rated.declared, text, true)
	}
}

// isPlaceholder reports whether text stands for a secret that was not sent or not decrypted.
func isPlaceholder(text string) bool {
	return strings.HasPrefix(text, "$") && (text == outside.Withheld || outside.IsVault([]byte(text)))
}

// readEncrypted decrypts a value of the variable being evaluated. An error goes to found.Missing, so it is ignored if the
// resource is disabled.
func (e *Env) readEncrypted(f *parse.File, n *yaml.Node, found *Found) (string, bool) {
	text, mistake, ok := e.openValue(e.jinja.Chain[len(e.jinja.Chain)-1], f, n)
	if mistake != nil {
		found.Missing = append(found.Missing, newFrame(f, "vars").Problem(f.Pos(n), mistake.Message, mistake.Suggestion))
	}
	return text, ok
}

// openGiven returns the value of g with all its encrypted parts decrypted.
func (e *Env) openGiven(g given, found *Found) (any, bool) {
	all := true
	opened := outside.WrittenWith(g.encryptedIn, g.node, func(n *yaml.Node) (any, bool) {
		if !outside.IsCiphertext(n) {
			return nil, false
		}
		text, ok := e.readEncrypted(g.encryptedIn, n, found)
		all = all && ok
		return text, true
	})
	return opened, all
}

func (j *jinjaValues) Open(name string, f *parse.File, n *yaml.Node) (string, *model.Advice, bool) {
	return j.env.openValue(name, f, n)
}

// hasCiphertext reports whether the variable's value needs decrypting, which is put off until its first use.
func (v *variable) hasCiphertext() bool {
	if v.given.value != nil {
		return v.encryptedIn != nil
	}
	return slices.ContainsFunc(v.overrides, func(o override) bool { return o.file.HoldsValues && outside.ListCiphertexts(o.node) != nil })
}

// reads tracks which variables a load reads, to determine which secrets a host needs. Each variable is evaluated only once,
// so the reads made by its value are stored separately.
type reads struct {
	isOn      bool
	direct    []string            // names read by the manifest itself
	whileOff  []string            // names read by disabled resources
	by        map[string][]string // names read by each variable's value
	depth     int                 // a read is direct while len(jinja.Chain) <= depth
	encrypted []encryptedValue
	replaced  map[place]bool
}

// place identifies a variable's value in a file. The node alone is not enough, because YAML aliases share a node.
type place struct {
	name string
	node *yaml.Node
}

type encryptedValue struct {
	outside.Encrypted
	node *yaml.Node
}

func (e *Env) noteRead(name string) {
	e.entries.noteRead(name)
	switch r, chain := &e.reads, e.jinja.Chain; {
	case !r.isOn:
	case len(chain) <= r.depth:
		r.direct = append(r.direct, name)
	default:
		r.by = entry.Put(r.by, chain[len(chain)-1], append(r.by[chain[len(chain)-1]], name))
	}
}

// noteEncrypted records the encrypted variables of a file. data is the file's ciphertext, or nil if the file as a whole is
// not encrypted.
func (e *Env) noteEncrypted(f outside.Parsed, data []byte) {
	for key, n := range f.Pairs() {
		if data != nil {
			e.reads.encrypted = append(e.reads.encrypted, encryptedValue{outside.Encrypted{Name: key.Value, Data: data}, n})
		}
		visitVaultValues(n, nil, func(text string, keys []string) {
			e.reads.encrypted = append(e.reads.encrypted, encryptedValue{outside.Encrypted{Name: key.Value, Data: []byte(text), IsInline: true, Keys: keys}, n})
		})
	}
}

// visitVaultValues calls visit for each !vault value below n, with the map keys that lead to the value.
func visitVaultValues(n *yaml.Node, keys []string, visit func(text string, keys []string)) {
	if n = parse.Target(n); outside.IsVaultValue(n) && n.Value != outside.Withheld {
		visit(n.Value, keys)
	}
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 {
			visitVaultValues(child, append(slices.Clip(keys), n.Content[i-1].Value), visit)
		} else {
			visitVaultValues(child, keys, visit)
		}
	}
}

// noteReplacing records that a variable's current value is about to be overridden.
func (e *Env) noteReplacing(v *variable) {
	if e.reads.isOn && v.node != nil {
		e.reads.replaced = entry.Put(e.reads.replaced, place{v.name, v.node}, true)
	}
}

// checkValue evaluates a variable only to validate it, so the read does not count as a use.
func (e *Env) checkValue(v *variable) Found {
	before := e.MarkReads()
	_, found, _ := e.evaluateVariable(v)
	e.reads.direct = e.reads.direct[:before]
	return found
}

// MarkReads returns the current position in the list of variable reads, for TurnReadsOff.
func (e *Env) MarkReads() int { return len(e.reads.direct) }

// TurnReadsOff attributes the variable reads between two MarkReads positions to a disabled resource.
func (e *Env) TurnReadsOff(from, to int) {
	e.reads.whileOff = append(e.reads.whileOff, e.reads.direct[from:to]...)
	e.reads.direct = slices.Delete(e.reads.direct, from, to)
}

// findUses returns how each name passed to noteRead is used, directly or through other variables.
func (e *Env) findUses() map[string]outside.Use {
	uses := map[string]outside.Use{}
	var mark func(names []string, use outside.Use)
	mark = func(names []string, use outside.Use) {
		for _, name := range names {
			if uses[name] < use {
				uses[name] = use
				mark(e.reads.by[name], use)
			}
		}
	}
	mark(e.reads.direct, outside.Read)
	mark(e.reads.whileOff, outside.ReadWhileOff)
	for _, names := range e.reads.by {
		mark(names, outside.ReadWhileOff)
	}
	return uses
}

// ListEncrypted returns the encrypted variables and files of the load, and how each is used. It returns nil unless
// Inputs.ListsEncrypted is set.
func (e *Env) ListEncrypted() (list []outside.Encrypted) {
	if !e.reads.isOn {
		return nil
	}
	uses := e.findUses()
	for _, v := range e.reads.encrypted {
		if !e.reads.replaced[place{v.Name, v.node}] {
			v.Use = max(uses[v.Name], outside.Unread)
		}
		list = append(list, v.Encrypted)
	}
	for _, data := range e.files.Sources {
		list = append(list, outside.Encrypted{Name: outside.WholeFile, Data: data, Use: outside.Read})
	}
	return append(list, e.lookedUp.listEncrypted(uses, e.ListOffFiles(false))...)
}
