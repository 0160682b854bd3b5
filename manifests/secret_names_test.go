package manifests_test

import (
	"strings"
	"testing"
)

func TestExpressionUnderSecretsGetsNote(t *testing.T) {
	t.Parallel()
	for entry, wantsNote := range map[string]bool{"${env.TOKEN}": true, "${var.token}": true, "$TOKEN": true, "TOKEN": false} {
		_, problems, warnings := loadAll("m.yaml", "edition: 3\nsecrets: ['"+entry+"']\nresources: [exec: {name: 'true'}]\n")
		hasNote := len(warnings) == 1 && warnings[0].Note && strings.Contains(warnings[0].Message, "hides nothing")
		if len(problems) > 0 || hasNote != wantsNote {
			t.Errorf("%s: problems %v, warnings %v; want a note: %t", entry, problems, warnings, wantsNote)
		}
	}
}
