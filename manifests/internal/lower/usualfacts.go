package lower

import (
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// usualFacts is an internal key of a type.yaml, which maps the name of a fact to its usual value. The fact must be plain text
// from a command. The value must be nil if the instance does not need the fact.
// No other fact and no output may use such a fact, because they would keep the usual value if the real value differs.
const usualFacts = "x-settle-usual-facts"

// offerUsualFacts passes the usual values of an instance's facts to Options.Assume. It skips an instance that may be disabled,
// because a run does not read the facts of a disabled instance.
//
// Every load evaluates the values, so that the manifest's hash does not depend on whether a fact was assumed.
func (l *lowering) offerUsualFacts(in *instance) {
	declared := parse.Lookup(in.folder.File.Root, usualFacts)
	if declared == nil || in.Off != "" || in.IsUndecided() {
		return
	}
	for name, n := range parse.Pairs(declared) {
		usual, _, _ := l.env.Evaluate(in.frame(usualFacts), n)
		if text, isText := usual.(string); isText {
			l.Assume(model.Ref{Type: model.FactType, Name: in.id + "/" + name.Value}.String(), text)
		}
	}
}
