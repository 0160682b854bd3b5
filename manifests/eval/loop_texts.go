package eval

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/model/condition"
)

// textFindings are the properties of a scalar that do not depend on the item of a loop.
type textFindings struct {
	hasExpression bool
	hasIdleCode   bool // noteCode may report something
}

// inspectText returns the findings for a scalar that is not Jinja. The items of a loop share the result.
func (e *Env) inspectText(f Frame, text string) textFindings {
	if found, isKnown := e.loopFindings[text]; isKnown {
		return found
	}
	idleCall, _ := expressions.FindIdleCall(text)
	filesCall, _ := expressions.FindUnevaluatedFilesCall(text)
	found := textFindings{hasExpression: e.hasExpression(f, text), hasIdleCode: idleCall >= 0 || filesCall >= 0}
	if f.Item != nil {
		e.loopFindings = entry.Put(e.loopFindings, text, found)
	}
	return found
}

// shapeOfItem is like condition.Shape for the result of itemNames. It has a shortcut for a list of strings, such as
// the result of files().
func shapeOfItem(each map[string]any) string {
	_, isInList := each["key"].(int)
	_, isText := each["value"].(string)
	if isInList && isText { // each.stem is then a string too
		return "string in a list"
	}
	return condition.Shape(each)
}
