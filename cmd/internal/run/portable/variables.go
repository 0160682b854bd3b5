package portable

import (
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/redact"
)

// partMark separates the name of a variable from an index into redact.ListURLSecrets, as in DATABASE_URL=0. Such a
// reference stands only for the credentials, so that a rollback goes to the stored host even if the variable has changed.
const partMark = "="

// listURLParts returns a variable for each secret in the URLs of value.
func listURLParts(name, value string) (parts []variable) {
	for i, text := range redact.ListURLSecrets(value) {
		parts = append(parts, variable{name: name + partMark + strconv.Itoa(i), value: text})
	}
	return parts
}

// trimPart returns the name of the variable in a reference.
func trimPart(reference string) string {
	name, _, _ := strings.Cut(reference, partMark)
	return name
}

// newResolver returns a function that gives the present value of a reference, or "". dotenv has the files under the key
// `dotenv` of the stored command.
func newResolver(dotenv []string) func(reference string) string {
	readFiles := sync.OnceValue(func() map[string]string { return project.PeekDotenv(dotenv) })
	return func(reference string) string {
		name, index, isPart := strings.Cut(reference, partMark)
		value, isSet := os.LookupEnv(name)
		if !isSet {
			value = readFiles()[name]
		}
		if !isPart {
			return value
		}
		parts := redact.ListURLSecrets(value)
		if n, err := strconv.ParseUint(index, 10, 16); err == nil && int(n) < len(parts) {
			return parts[n]
		}
		return ""
	}
}
