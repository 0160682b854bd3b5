package server

import (
	"encoding/json"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

// SendLog sends a CI job log entry. The entry is dropped if the connection is stalled.
func (g *Guest) SendLog(e runinfo.LogEntry) {
	text, _ := json.Marshal(e) // cannot fail: only strings and numbers
	g.link.offer("job_log", text)
}

// SendEnvironSecrets sends secrets found in the environment of this host or a command, for the controller to redact.
func (g *Guest) SendEnvironSecrets(values []string) {
	g.link.Send(wire.Message{Secrets: &wire.Secrets{Environ: values}})
}

// SendMasks sends values that a command marked as secret. The message is dropped if the connection is stalled.
func (g *Guest) SendMasks(values []string) {
	g.masking.Lock()
	defer g.masking.Unlock()
	g.masks = append(g.masks, values...)
	text, _ := json.Marshal(wire.Secrets{Masks: values}) // cannot fail: only strings
	g.link.offer("secrets", text)
}

// repeatMasks resends all masked values before the report, in case SendMasks dropped some.
func (g *Guest) repeatMasks() {
	g.masking.Lock()
	defer g.masking.Unlock()
	if len(g.masks) > 0 {
		g.link.Send(wire.Message{Secrets: &wire.Secrets{Masks: g.masks}})
	}
}
