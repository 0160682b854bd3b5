package decode

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kballard/go-shellquote"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// This file reads a reference such as `build os=darwin`, and has that call decoded.

// maxCallDepth ends a task that calls itself with ever new values.
const maxCallDepth = 32

// findItem returns the node of a reference, or nil if the declaration does not write it, as with a default.
func findItem(at site) *yaml.Node {
	if at.from == nil {
		return nil
	}
	n := parse.Lookup(at.from.properties, at.subject.Property)
	if n == nil {
		return nil
	}
	for _, item := range append([]*yaml.Node{n}, n.Content...) {
		if item = parse.Target(item); item.Kind == yaml.ScalarNode && at.from.Frame.File.Pos(item) == at.pos {
			return item
		}
	}
	return nil
}

// callWords are the words of a reference. An inserted value stays one word, and is never read as NAME=VALUE.
type callWords struct {
	task     string
	values   []string // the words after the task, with a marker in place of each expression
	inserted []string // the values of the expressions
}

// marker matches a place of an expression, with its index in callWords.inserted.
var marker = model.Pattern(regexp.QuoteMeta(model.PlaceholderByte) + `\d+;`)

// fill returns a word with its inserted values.
func (w callWords) fill(word string) string {
	if w.inserted == nil {
		return word
	}
	return marker().ReplaceAllStringFunc(word, func(found string) string {
		n, _ := strconv.Atoi(found[len(model.PlaceholderByte) : len(found)-1]) // blankValues has written the number
		return w.inserted[n]
	})
}

// splitCall splits a reference as a shell does. A reference that is a single expression is split after it is evaluated.
func (k *linker) splitCall(ref model.Ref, at site) callWords {
	whole := callWords{task: ref.Name}
	if !strings.Contains(ref.Name, " ") || k.recipes[at.namespace()+ref.Name] != nil {
		return whole
	}
	text, w := ref.Name, callWords{}
	if n := findItem(at); n != nil && strings.Contains(value.AsPattern(n.Value), " ") {
		text, w.inserted = k.blankValues(n, at)
	}
	words, err := shellquote.Split(strings.TrimPrefix(text, "exec#"))
	if err != nil || len(words) == 0 {
		return whole
	}
	w.task, w.values = w.fill(words[0]), words[1:]
	return w
}

// blankValues returns the text of n with a marker in place of each expression, and the values of the expressions.
func (k *linker) blankValues(n *yaml.Node, at site) (text string, inserted []string) {
	var blanked strings.Builder
	frame := at.from.call.frameFor(at.from.Frame.In(at.subject.Property))
	parts, _ := value.Parse(n.Value) // it is read already, so it is valid
	for _, p := range parts {
		if p.Expr == nil {
			blanked.WriteString(p.Text)
			continue
		}
		result, _, _ := k.env.Evaluate(frame, withText(n, p.Text))
		put, _ := value.Text(result)
		blanked.WriteString(model.PlaceholderByte + strconv.Itoa(len(inserted)) + ";")
		inserted = append(inserted, put)
	}
	return blanked.String(), inserted
}

// refuseValues reports a reference that passes NAME=VALUE to a command of the namespace that has no `vars`.
func (k *linker) refuseValues(namespace string, words callWords, at site) (isRefused bool) {
	if len(words.values) == 0 || !k.declared["exec#"+namespace+words.task] {
		return false
	}
	name, _, isAssignment := model.CutAssignment(words.values[0])
	if isAssignment {
		k.refuse(at.subject, at.pos, nil, namespace+words.task+" has no variable "+name, "declare it under the vars of that task")
	}
	return isAssignment
}

// linkCall returns the id of the call of t with these words.
func (k *linker) linkCall(t *recipe, words callWords, at site) string {
	s, id := t.signature, "exec#"+t.signature.Task
	standsForAll := slices.Contains([]string{"covers", entry.Pins, "before", entry.Closes}, at.subject.Property)
	if standsForAll && len(words.values) == 0 {
		return id
	}
	b, err := s.Bind(words.values)
	advice := model.Advice{Suggestion: "write " + s.String()}
	switch {
	case err != nil:
		advice = model.Advice{Message: err.Error()}
	case len(b.Others) > 0:
		name, _, _ := model.CutAssignment(b.Others[0])
		advice.Message = s.Task + " has no variable " + name
		advice.Suggestion = cmp.Or(entry.DidYouMean(spelling.Suggest(name, s.ListNames())), advice.Suggestion)
	case len(b.Rest) > 0:
		advice.Message = "the call of " + s.Task + " has a word that is no required value"
		advice.Suggestion += ", and one call in each item"
	case s.FindMissing(b.Values) != nil:
		advice = s.AdviseOnMissing(b.Values)
	case at.isSample():
		return id
	default:
		for name, text := range b.Values {
			b.Values[name] = words.fill(text)
		}
		return k.addCall(t, b.Values, at)
	}
	k.refuse(at.subject, at.pos, nil, advice.Message, advice.Suggestion)
	return k.addUnlinked(s)
}

// addUnlinked returns an id for a call that is refused. References to it cause no further error.
func (k *linker) addUnlinked(s *model.Signature) string {
	ref := model.Ref{Type: "exec", Name: s.Task + " …"}
	k.addUnread(ref)
	return ref.String()
}

// addCall returns the id of the call of t with these values, and decodes that call if it is new.
func (k *linker) addCall(t *recipe, values map[string]string, at site) string {
	s, call := t.signature, t.signature.Call(values)
	k.env.DropComputedDefaults(eval.Frame{File: t.file.File, Scope: t.file.scope, Item: t.resource.each}, t.item.Vars, &call)
	if len(call.Values) == 0 {
		return "exec#" + s.Task
	}
	shown := k.nameValues(t, call.Values)
	id, depth := "exec#"+s.Spell(shown), 1
	if at.from != nil {
		depth += at.from.depth
	}
	switch {
	case k.calls[id] != nil:
		return id
	case depth > maxCallDepth:
		k.refuse(at.subject, at.pos, nil, s.Task+" calls itself with ever new values", "write a loop in its command")
	case k.sink.Count() == 0 && k.sink.Spend(at.pos, budget.Resources, 1): // after an error, each further call may repeat it
		k.calls[id], k.callsOf["exec#"+s.Task] = call.Values, append(k.callsOf["exec#"+s.Task], id)
		first := len(k.all)
		k.decodeCall(t, call, shown, at.pos)
		for _, c := range k.all[first:] { // also the commands in its list
			c.depth = depth
		}
		return id
	}
	return k.addUnlinked(s)
}

// nameValues returns the values for the name of a call. If another call differs only in a secret, the hidden values get a number.
func (k *linker) nameValues(t *recipe, values map[string]string) map[string]string {
	hidden := k.hideSecrets(t, values)
	for number := 1; ; number++ {
		shown := maps.Clone(hidden)
		for name, text := range hidden {
			if number > 1 && text != values[name] {
				shown[name] = text + "," + strconv.Itoa(number)
			}
		}
		if known := k.calls["exec#"+t.signature.Spell(shown)]; known == nil || maps.Equal(known, values) || maps.Equal(hidden, values) {
			return shown
		}
	}
}

// hideSecrets returns the values with *** in place of secrets, because the name of a call is stored and printed without redaction.
func (k *linker) hideSecrets(t *recipe, values map[string]string) map[string]string {
	shown := map[string]string{}
	for name, text := range values {
		k.env.AddCommandCredentials(text)
		isAbsent := func(known string) bool { return !strings.Contains(text, known) }
		tokens := slices.DeleteFunc(k.listSecrets(name+"="+text, secret.Token), isAbsent)
		for _, token := range tokens {
			k.env.HideToken(token)
		}
		contained := slices.DeleteFunc(slices.Concat(k.env.SecretValues(k.Secrets), k.listSecrets(name+"="+text, secret.Probable)), isAbsent)
		redactor, _ := secret.New(contained)
		shown[name] = secret.HideInCommand(redactor.Redact(text))
		if k.env.IsSecretParameter(t.item.Vars, name) || secret.RateName(name) == secret.Token {
			shown[name] = "***"
		}
	}
	return shown
}

// listSecrets returns the secrets of at least the given level in Options.ListVariables, and in one further NAME=VALUE.
func (k *linker) listSecrets(pair string, least secret.Level) []string {
	if _, isKnown := k.variableSecrets[least]; !isKnown && k.ListVariables != nil {
		k.variableSecrets = entry.Put(k.variableSecrets, least, secret.ListInVariables(k.ListVariables(), least))
	}
	return slices.Concat(k.variableSecrets[least], secret.ListInVariables([]string{pair}, least))
}
