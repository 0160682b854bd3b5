package survey

import (
	"context"
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/credentials"
)

// findOriginal returns the packaged version of a file. The result is cached, because the lookup may unpack a .deb.
func (s *survey) findOriginal(ctx context.Context, name string) (string, bool) {
	text, isAsked := s.originals[name]
	if !isAsked {
		if original, ok := s.db.FindOriginal(ctx, name); ok {
			text = &original
		}
		s.originals[name] = text
	}
	if text == nil {
		return "", false
	}
	return *text, true
}

// leadsOn matches a line whose value or command continues on the next line.
var leadsOn = model.Pattern(`^[^#;].*([\\(,:]|: *[|>]-?)$`)

// dropStock returns f's content without the lines that its package ships, which cannot be secrets. NAME.local is compared
// with NAME.conf, which it is usually copied from.
func (s *survey) dropStock(ctx context.Context, f *file) string {
	name := f.path
	if path.Ext(name) == ".local" {
		name = strings.TrimSuffix(name, ".local") + ".conf"
	}
	if len(f.content) == 0 {
		return ""
	}
	original, ok := s.findOriginal(ctx, name)
	if !ok || !s.db.IsShipped(name) {
		return string(f.content)
	}
	stock := map[string]bool{}
	for line := range strings.Lines(original) {
		line = strings.TrimSpace(line)
		stock[line] = !leadsOn().MatchString(line)
	}
	var own strings.Builder
	for line := range strings.Lines(string(f.content)) {
		if !stock[strings.TrimSpace(line)] {
			own.WriteString(line)
		}
	}
	return own.String()
}

// explainSecret returns why text from the named file counts as secret, or "".
func (s *survey) explainSecret(name, text string) string {
	switch {
	case text == "", credentials.IsPublic(text):
		return ""
	case credentials.HasSecretName(name):
		return "its name suggests a secret"
	case isPrivate(name):
		return "not everyone may read it"
	}
	return s.secrets.Judge(text)
}
