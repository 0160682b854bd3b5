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

const wasNotSent = " was not sent to this host, because the operator's machine has found no use of it"

// openValue returns the clear text of an encrypted value of a variable, which is secret from then on. Without
// the text and without a mistake, the value is unknown.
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

// addSecret has a text redacted, unless it only stands for a secret. The many lines of a vault would make the redactor slow.
func (e *Env) addSecret(text string) {
	if !strings.HasPrefix(text, "$") || text != outside.Withheld && !outside.IsVault([]byte(text)) {
		e.secrets.Add(text)
	}
}

// readEncrypted is openValue for the variable that is being evaluated. Its mistake does not count in a resource that is off.
func (e *Env) readEncrypted(f *parse.File, n *yaml.Node, found *Found) (string, bool) {
	text, mistake, ok := e.openValue(e.jinja.Chain[len(e.jinja.Chain)-1], f, n)
	if mistake != nil {
		found.Missing = append(found.Missing, newFrame(f, "vars").Problem(f.Pos(n), mistake.Message, mistake.Suggestion))
	}
	return text, ok
}

// openGiven returns a given value with the clear text in place of each encrypted value in it.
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

// hasCiphertext reports whether the value of a variable has to be decrypted, which happens only when it is used.
func (v *variable) hasCiphertext() bool {
	if v.given.value != nil {
		return v.encryptedIn != nil
	}
	return slices.ContainsFunc(v.overrides, func(o override) bool { return o.file.HoldsValues && outside.ListCiphertexts(o.node) != nil })
}

// reads follows which variables a load reads, by name. Each variable is evaluated once, so its own reads are kept apart.
type reads struct {
	isOn      bool
	direct    []string            // by the manifest itself
	whileOff  []string            // by resources that are off
	by        map[string][]string // by the value of a variable
	depth     int                 // of the Chain, up to which a read is direct
	encrypted []encryptedValue
	replaced  map[place]bool
}

// place identifies a value in a file. The name is needed, because aliases share their node.
type place struct {
	name string
	node *yaml.Node
}

type encryptedValue struct {
	outside.Encrypted
	node *yaml.Node
}

func (e *Env) noteRead(name string) {
	switch r, chain := &e.reads, e.jinja.Chain; {
	case !r.isOn:
	case len(chain) <= r.depth:
		r.direct = append(r.direct, name)
	default:
		r.by = entry.Put(r.by, chain[len(chain)-1], append(r.by[chain[len(chain)-1]], name))
	}
}

// noteEncrypted notes the encrypted values of a file. data is its ciphertext, nil for a file in clear text.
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

// visitVaultValues calls a function for each !vault value in a node, with the keys that lead to it.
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

// noteReplacing notes that a variable of the manifest loses the value that it was given.
func (e *Env) noteReplacing(v *variable) {
	if e.reads.isOn && v.node != nil {
		e.reads.replaced = entry.Put(e.reads.replaced, place{v.name, v.node}, true)
	}
}

// checkValue is evaluateVariable for a variable that nothing has asked for.
func (e *Env) checkValue(v *variable) Found {
	before := e.MarkReads()
	_, found, _ := e.evaluateVariable(v)
	e.reads.direct = e.reads.direct[:before]
	return found
}

// MarkReads returns the number of reads so far, for TurnReadsOff.
func (e *Env) MarkReads() int { return len(e.reads.direct) }

// TurnReadsOff notes that the reads between two marks were for a resource that is off.
func (e *Env) TurnReadsOff(from, to int) {
	e.reads.whileOff = append(e.reads.whileOff, e.reads.direct[from:to]...)
	e.reads.direct = slices.Delete(e.reads.direct, from, to)
}

// findUses returns the use of each name that was given to noteRead.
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

// ListEncrypted returns the encrypted variables in the files of values, if Inputs.ListsEncrypted is set.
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
