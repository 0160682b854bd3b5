package server

import (
	"encoding/json"

	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
)

// SendLog sends an entry of the job log, unless the connection hangs.
func (g *Guest) SendLog(e runinfo.LogEntry) {
	text, _ := json.Marshal(e) // it has only strings and numbers
	g.link.offer("job_log", text)
}

// SendEnvironSecrets sends secrets from the environment of this host, or of one of its commands.
func (g *Guest) SendEnvironSecrets(values []string) {
	g.link.Send(wire.Message{Secrets: &wire.Secrets{Environ: values}})
}

// SendMasks sends values that a command has masked, unless the connection hangs.
func (g *Guest) SendMasks(values []string) {
	g.masking.Lock()
	defer g.masking.Unlock()
	g.masks = append(g.masks, values...)
	text, _ := json.Marshal(wire.Secrets{Masks: values}) // it has only strings
	g.link.offer("secrets", text)
}

// repeatMasks sends all masks again before the report, in case SendMasks had to drop some.
func (g *Guest) repeatMasks() {
	g.masking.Lock()
	defer g.masking.Unlock()
	if len(g.masks) > 0 {
		g.link.Send(wire.Message{Secrets: &wire.Secrets{Masks: g.masks}})
	}
}
