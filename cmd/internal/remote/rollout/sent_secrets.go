package rollout

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
)

// listSentSecrets returns Request.EnvironSecrets, so that the host can keep these values out of its history.
func listSentSecrets(request *wire.Request) []string {
	sent := slices.Concat(request.Args, request.Environ)
	for _, file := range request.VarFiles {
		sent = append(sent, string(file.Bytes))
	}
	return slices.DeleteFunc(redact.ListEnvironSecrets(os.Environ()), func(value string) bool {
		quoted := strconv.Quote(value) // as a variable file in JSON or YAML may have it
		return !slices.ContainsFunc(sent, func(text string) bool {
			return strings.Contains(text, value) || strings.Contains(text, quoted[1:len(quoted)-1])
		})
	})
}
