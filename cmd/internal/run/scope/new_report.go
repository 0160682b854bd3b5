package scope

import (
	"crypto/rand"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// NewReport returns an empty report, with a new run id, for the manifest at path.
func NewReport(version string, m mode.Mode, path string) model.Report {
	host, _ := os.Hostname() // "" on error
	now := time.Now().UTC().Truncate(time.Second)
	return model.Report{
		Schema: model.ReportSchema, Version: version, Mode: m.String(), Manifest: path,
		Run: NewID(now), Host: host, Started: now,
		Summary: model.Summary{Plan: m == mode.Plan},
	}
}

// NewID returns a readable run id that sorts by time, such as 20260102T030405Z-k3pd7q.
func NewID(now time.Time) string {
	const letters = "23456789abcdefghjkmnpqrstvwxyz" // omits lookalike characters
	tail := make([]byte, 6)
	_, _ = rand.Read(tail) // never returns an error
	for i := range tail {
		tail[i] = letters[int(tail[i])%len(letters)]
	}
	return now.Format("20060102T150405Z") + "-" + string(tail)
}
