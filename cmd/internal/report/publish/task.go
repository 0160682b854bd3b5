package publish

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/model"
)

// startTaskCommand is startCommand for settle task outside CI.
func (p *Publisher) startTaskCommand(n int, start model.CommandStart) func(chunk []byte, end bool) {
	// Declared secrets and masks are replaced first. So if a token is user:SECRET@host, the output has user:***@host.
	for _, token := range redact.ListEnvironSecrets(slices.Concat(os.Environ(), start.Environ)) {
		p.EnvironSecrets.Add(p.redact(token))
	}
	p.progress.AllowSilence(n)
	r := &p.run.Manifest.Resources[n]
	isCloser := r.Pair != nil && r.Pair.Closer == r.ID()
	return p.Task.Start(r.ID(), start, isCloser)
}
