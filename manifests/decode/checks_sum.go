package decode

import (
	"crypto/sha256"
	"fmt"

	"github.com/settle-cm/settle/model"
)

// sumCheck computes model.Check.Sum from the unevaluated health check. Otherwise a token or fact that changes in every run
// would look like an edit, and lift the undo hold that blocks a rolled-back change.
func sumCheck(written string, c *model.Check) string {
	text := fmt.Sprintln(written, c.Patience, c.Tries, c.TrySleep, c.Passes)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}
