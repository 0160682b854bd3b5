package decode

import (
	"crypto/sha256"
	"fmt"

	"github.com/settle-cm/settle/model"
)

// sumCheck returns model.Check.Sum. It leaves out the values in texts: a token or a fact that is new in each
// run must not look like an edit, which would end a hold each time.
func sumCheck(written string, c *model.Check) string {
	text := fmt.Sprintln(written, c.Patience, c.Tries, c.TrySleep, c.Passes)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}
