package manifests_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/resources"
)

// Wherever the budget runs out, the work that is left undone causes no second problem, and
// no incomplete manifest is accepted.
func TestBudgetRunsOutAnywhere(t *testing.T) {
	t.Parallel()
	const whole = 256 << 20 // TextBytes
	for _, text := range []string{`
vars: {l: [a], s: {secret: true, default: hunter22}, e: {enum: [a], default: a}}
hierarchy: {order: [x], merge: deep}
overrides: {x: {l: [b]}}
resources:
  - exec:
      - defaults: {provider: shell, require: file#/f}
      - ${each.value}: {for_each: "${var.l}", command: "echo ${var.s}", when: 'any(var.l, # == var.e)'}
  - file: {name: /f, content: "${var.e}"}
`, `
data:
  # @validate isInt(value)
  n: ${ 1 + 1 }
ccm:
  resources:
    - exec: {name: "echo ${ Data.n }", control: {if: Data.n > 1}}
`} {
		for left, done := 0, false; !done; left += 100 {
			src := source(text)
			src.Budget = new(budget.Budget)
			src.Budget.Spend(budget.TextBytes, whole-left)
			m, problems, _ := manifests.Load(src, resources.Types(resources.World{Budget: src.Budget}))
			done = !src.Budget.IsExhausted()
			isRefused := m == nil && len(problems) == 1 && strings.Contains(problems[0].Message, "too large to load")
			if done && (m == nil || left == 0) || !done && !isRefused {
				t.Fatalf("with %d bytes left: %v\n%s", left, problems, text)
			}
		}
	}
}
