package programs

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
)

// Reverser is the name of the model.Reverser that snapshots and restores the objects of all script types.
const Reverser = "program"

// call is everything needed to run a script for an object without the manifest. Undo records store it, so its JSON keys
// must not change.
type call struct {
	Folder    string          `json:"folder"` // see kind.folderName
	Name      string          `json:"name"`
	Absent    bool            `json:"absent,omitempty"`
	Values    json.RawMessage `json:"values"`
	RunAs     string          `json:"run_as,omitempty"`
	Owns      []string        `json:"owns,omitempty"`
	Timeout   int64           `json:"timeout_ns,omitempty"`
	Sensitive bool            `json:"sensitive,omitempty"`
	Spared    []string        `json:"spared,omitempty"`
	Held      []string        `json:"held,omitempty"`  // resource.onceSecret
	Items     []string        `json:"items,omitempty"` // resource.storedItems
	Proof     string          `json:"proof,omitempty"` // the ownership record from before the run
}

// encode serializes the resource as a call in JSON.
func (r *resource) encode(proof string) string {
	text, _ := json.Marshal(call{ // all fields can be marshaled
		Folder: r.folderName(), Name: r.Name, Absent: r.Absent, Values: json.RawMessage(value.JSON(r.Values)), RunAs: r.RunAs,
		Owns: r.Owns, Timeout: int64(r.timeout), Sensitive: r.sensitive, Spared: r.spared, Held: r.onceSecret, Proof: proof,
		Items: r.storedItems,
	})
	return string(text)
}

// reverse returns how the change can be rolled back. A refresh alone needs no rollback.
func (r *resource) reverse(c *change, have state, ask model.Ask) *model.Reversal {
	switch {
	case !ask.NeedsReversal:
		return nil
	case ask.Purpose == model.ForHold && c.Action != model.NoAction: // the caller needs only the `@stays` text
		return &model.Reversal{Remainder: r.join(have[saysStays])}
	case !r.Undo:
		return &model.Reversal{Lasting: "its type has no undo"}
	case c.Action == model.NoAction:
		return &model.Reversal{}
	}
	proof := ""
	if ask.Proof != nil && ask.Last.Unfinished == "" { // after an unfinished `set`, the record may not match the object
		proof = ask.Proof(r.object)
	}
	former, lasting := r.findFormer(have, proof)
	if lasting == "" && c.Action == model.ActionChange && len(c.changed) == 0 && len(have[saysFormer]) == 0 {
		lasting = "it repairs a state that no property describes"
	}
	if lasting != "" { // a plan that lifts an undo hold has no ownership record, but needs Goal
		return &model.Reversal{Lasting: lasting, Goal: r.sumGoal(c, have)}
	}
	detail := r.withoutNeedlessSecrets(former, have).encode(proof)
	s := model.UndoTarget{Object: r.object, Reverser: Reverser, Detail: detail, IsGate: len(have[saysGate]) > 0}
	s.Account = cmp.Or(have[saysGate]...)
	s.HasSecret = have.isPresent() && r.replacesSecret(c, former.Values)
	r.markRevoked(&s, c, have, former)
	s.Narrowing = r.findNarrowing(former)
	if c.lost != "" {
		return &model.Reversal{
			Targets: []model.UndoTarget{s}, Lasting: "it " + c.lost,
			Advice: "settle restore brings back the files that a change loses",
		}
	}
	return &model.Reversal{Targets: []model.UndoTarget{s}, Remainder: r.join(have[saysStays]), Goal: r.sumGoal(c, have)}
}

// sumGoal returns a digest of the declared values (Reversal.Goal) if the diff omits some, because `get` cannot print them.
// Without the digest, a corrected value would look like the change that was rolled back.
func (r *resource) sumGoal(c *change, have state) string {
	_, recalled := splitFormer(have[saysFormer])
	isPlainCreation := c.Action == model.ActionCreate && len(have[saysDrift]) == 0 // a `@drift` line may name a newer commit
	if len(recalled) == 0 && !isPlainCreation && len(c.chosen) == 0 {
		return ""
	}
	values := r.selfDirs.MakeRelative(sortJSON(value.JSON(r.Values)))
	return fmt.Sprintf("%x", sha256.Sum256([]byte(r.ensure()+values+strings.Join(c.chosen, "\n"))))
}

// replacesSecret reports whether the change overwrites or removes a secret among the previous values.
func (r *resource) replacesSecret(c *change, former []value.Entry) bool {
	return slices.ContainsFunc(former, func(e value.Entry) bool {
		isSecret := findProperty(r.Properties, e.Key).Secret || slices.Contains(r.onceSecret, e.Key)
		return isSecret && toText(e.Value) != "" && (r.Absent || slices.Contains(c.changed, e.Key))
	})
}

// findFormer returns a resource that declares the state that `get` reported, for use as an undo snapshot. If applying it
// would not restore the object, lasting is the reason.
func (r *resource) findFormer(have state, proof string) (former *resource, lasting string) {
	former = &resource{kind: r.kind, Instance: r.Instance, timeout: r.timeout, sensitive: r.sensitive, onceSecret: r.onceSecret, spared: r.spared}
	former.Absent, former.Values = !have.isPresent(), slices.Clone(r.Values)
	if former.Absent {
		former.spared = have[saysFound]
	}
	given, recalled := splitFormer(have[saysFormer])
	var unknown []string
	for _, p := range r.listProperties() {
		_, isDeclared := r.valueOf(p.Name)
		printed, isPrinted := have[p.Name]
		switch {
		case slices.Contains(recalled, p.Name):
			if !former.recall(p, proof) {
				unknown = append(unknown, p.Name)
			}
		case given[p.Name] != nil, former.Absent, !r.isCompared(p), !isDeclared && !r.Absent: // an undeclared property does not change
		case isPrinted:
			former.assign(p, printed)
		case slices.Contains(have[saysSame], p.Name):
		case r.Absent:
			former.unset(p.Name)
		default:
			unknown = append(unknown, p.Name)
		}
	}
	former.assignAll(given)
	if len(unknown) > 0 && len(have[saysLasting]) == 0 {
		return former, "its previous " + unknown[0] + " is not known"
	}
	return former, r.join(have[saysLasting])
}

// splitFormer parses the `@former` lines, with which a script names the values that an undo restores. given has the
// NAME=VALUE lines. recalled has the bare names, whose values come from the manifest of the last apply.
func splitFormer(lines []string) (given state, recalled []string) {
	given = state{}
	for _, line := range lines {
		if name, text, hasValue := strings.Cut(line, "="); hasValue {
			given[name] = append(given[name], text)
		} else {
			recalled = append(recalled, name)
		}
	}
	return given, recalled
}

var errFormer = errors.New("it printed @former in a wrong form: print @former=NAME=VALUE, or @former=PROPERTY")

// checkFormer returns an error if a `@former` line is malformed.
func checkFormer(lines []string, properties []program.Property) error {
	given, recalled := splitFormer(lines)
	for _, name := range recalled {
		if findProperty(properties, name).Name == "" {
			return errFormer
		}
	}
	for name, items := range given {
		if !value.IsName(name) || name == propertyEnsure {
			return errFormer
		}
		if findProperty(properties, name).Name == "" {
			continue
		}
		if _, err := readItems(name, items, properties); err != nil {
			return err
		}
	}
	return nil
}

// assignAll sets the values from `@former`. A name that is not a property is treated as a list.
func (r *resource) assignAll(given state) {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		p, items := findProperty(r.listProperties(), name), given[name]
		if p.Name == "" {
			p = program.Property{Name: name, Type: value.List}
		} else {
			items, _ = readItems(name, items, r.listProperties()) // checkFormer validated them
		}
		r.assign(p, items)
	}
}

// assign sets property p to the value that `get` printed.
func (r *resource) assign(p program.Property, items []string) {
	text := cmp.Or(items...)
	var v any = text
	switch {
	case p.Name == propertyName:
		r.Name = text
		return
	case p.Type == value.List:
		v = toList(items)
	case p.IsLines:
		entries := value.Map{}
		for _, item := range items {
			key, text, _ := strings.Cut(item, "=")
			entries = append(entries, value.Entry{Key: key, Value: text})
		}
		v = entries
	case text == "" && p.Type != value.String && p.Type != "":
		r.unset(p.Name)
		return
	case p.Type == value.Table:
		v, _ = readValues([]byte(text)) // parseState validated it
	case p.Type == value.Int:
		v, _ = strconv.Atoi(text) // parseState validated it
	case p.Type == value.Bool:
		v = text == "true"
	}
	r.Values = r.Values.With([]string{p.Name}, v)
}

func toList(items []string) []any {
	list := make([]any, len(items))
	for i, item := range items {
		list[i] = item
	}
	return list
}

func (r *resource) unset(property string) {
	r.Values = slices.DeleteFunc(r.Values, func(e value.Entry) bool { return e.Key == property })
}

// recall sets p to its value in the ownership record proof, and reports whether that value is known. The record omits
// values that contain a secret.
func (r *resource) recall(p program.Property, proof string) bool {
	var stored record
	if json.Unmarshal([]byte(proof), &stored) != nil || stored.Sensitive {
		return false
	}
	values, _ := readValues(stored.Properties) // empty if no property had a value
	if v, ok := values.At(p.Name); ok {
		r.Values = r.Values.With([]string{p.Name}, v)
		return true
	}
	declared, _ := r.Values.At(p.Name)
	r.unset(p.Name)
	return !p.Secret && !slices.Contains(r.onceSecret, p.Name) && !r.hasSecret(declared)
}
