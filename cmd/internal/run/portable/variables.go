package portable

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/model/secret"
)

// partMark separates the name of a variable from an index into secret.ListURLSecrets, as in DATABASE_URL=0. Such a
// reference stands only for the credentials, so that a rollback goes to the stored host even if the variable has changed.
const partMark = "="

// listURLParts returns a variable for each secret in the URLs of value.
func listURLParts(name, value string) (parts []variable) {
	for i, text := range secret.ListURLSecrets(value) {
		parts = append(parts, variable{name: name + partMark + strconv.Itoa(i), value: text})
	}
	return parts
}

// pinMark separates the name of a variable from a digest of the only value that resolves the reference.
const pinMark = "#"

func pin(name, value string) string {
	return fmt.Sprintf("%s%s%.8x", name, pinMark, sha256.Sum256([]byte(value)))
}

// describeMissing returns the name of the variable in a reference, and says if it needs a certain value.
func describeMissing(reference string) string {
	if name, _, isPinned := strings.Cut(reference, pinMark); isPinned {
		return name + " with the value that it had in that run"
	}
	name, _, _ := strings.Cut(reference, partMark)
	return name
}

// newResolver returns a function that gives the present value of a reference, or "". dotenv has the files under the key
// `dotenv` of the stored command.
func newResolver(dotenv []string) func(reference string) string {
	readFiles := sync.OnceValue(func() map[string]string { return project.PeekDotenv(dotenv) })
	return func(reference string) string {
		unpinned, _, isPinned := strings.Cut(reference, pinMark)
		name, index, isPart := strings.Cut(unpinned, partMark)
		value, isSet := os.LookupEnv(name)
		if !isSet {
			value = readFiles()[name]
		}
		if isPinned && pin(name, value) != reference {
			return ""
		}
		if !isPart {
			return value
		}
		parts := secret.ListURLSecrets(value)
		if n, err := strconv.ParseUint(index, 10, 16); err == nil && int(n) < len(parts) {
			return parts[n]
		}
		return ""
	}
}
