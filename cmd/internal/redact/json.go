package redact

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// WithFields returns the secret fields of the declared secrets, followed by the secrets themselves. It is for a caller that
// builds its own redactor.
func WithFields(secrets []string) []string { return append(listFields(secrets), secrets...) }

// AddFields adds the secret fields of the declared secrets to s. It leaves out the secrets themselves, which have their
// own redactor.
func (s *Set) AddFields(secrets []string) { s.Add(listFields(secrets)...) }

// listFields returns the strings under names such as `password` in those secrets that are JSON documents. A command often
// prints such a field alone, or the document in another layout.
func listFields(secrets []string) (values []string) {
	for _, text := range secrets {
		var document any
		if strings.Contains(text, "{") && json.Unmarshal([]byte(model.DecodeText(text)), &document) == nil {
			values = appendFieldSecrets(values, document, false)
		}
	}
	slices.Sort(values)
	return values
}

func appendFieldSecrets(values []string, node any, isSecret bool) []string {
	switch node := node.(type) {
	case string:
		if isSecret {
			values = append(values, node)
		}
	case []any:
		for _, item := range node {
			values = appendFieldSecrets(values, item, isSecret)
		}
	case map[string]any:
		for name, field := range node {
			text, _ := field.(string)
			isSetting := (name == "auth" || name == "key") && !secret.IsLongEnough(text) // such as the method "basic"
			values = appendFieldSecrets(values, field, secret.IsFieldName(name) && !isSetting)
		}
	}
	return values
}
