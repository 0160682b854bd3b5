package rollout

import (
	"os"
	"slices"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/secret"
)

// sentSecrets finds the values of the controller's variables such as NPM_TOKEN in what a host receives. The host needs
// them to keep them out of its history, but must not learn a value that it does not receive anyway. The zero value is
// ready for use.
type sentSecrets struct {
	mu    sync.Mutex
	forms []string            // all strings that the controller's log hides, such as the lines of a key
	found map[string][]string // the forms in each text; cached, because most files go to all hosts
}

// list returns Request.EnvironSecrets.
func (s *sentSecrets) list(request *wire.Request) (values []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.found == nil {
		s.forms, s.found = secret.ListForms(redact.ListEnvironSecrets(os.Environ())), map[string][]string{}
	}
	if len(s.forms) == 0 {
		return nil
	}
	for _, text := range listSentTexts(request) {
		if _, isKnown := s.found[text]; !isKnown {
			s.found[text] = findForms(text, s.forms)
		}
		values = append(values, s.found[text]...)
	}
	return slices.Compact(slices.Sorted(slices.Values(values)))
}

// listSentTexts returns the texts of a request from which the host reads values.
func listSentTexts(request *wire.Request) (texts []string) {
	for _, setting := range slices.Concat(request.Args, request.Environ) {
		texts = append(texts, setting)
		if at := strings.Index(setting, "=["); at >= 0 { // a list is written in YAML
			texts = append(texts, setting[at+1:])
		}
	}
	for _, file := range slices.Concat(request.VarFiles, request.FactFiles) {
		texts = append(texts, string(file.Bytes))
	}
	for _, file := range request.SiteTexts {
		texts = append(texts, string(file))
	}
	for _, answer := range request.Inventory.Answers {
		for _, v := range answer.Values {
			texts = append(texts, v.YAML)
		}
	}
	return texts
}

// findForms returns the forms that occur in text, or in a string that results from parsing text as a variable file.
func findForms(text string, forms []string) []string {
	parsed := parse.Values("", parse.FromJSON([]byte(text)), entry.NewSink("")) // the host reports a malformed file
	all := strings.Join(appendScalars([]string{text}, parsed.Root), "\x00")
	return slices.DeleteFunc(slices.Clone(forms), func(form string) bool { return !strings.Contains(all, form) })
}

// appendScalars appends the keys and values below n, which may be nil. It does not follow aliases, since it reaches each
// anchor anyway.
func appendScalars(scalars []string, n *yaml.Node) []string {
	if n == nil {
		return scalars
	}
	scalars = append(scalars, n.Value)
	for _, child := range n.Content {
		scalars = appendScalars(scalars, child)
	}
	return scalars
}
