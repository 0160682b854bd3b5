package migrate

import (
	"bytes"
	"encoding/json"
	"slices"
)

// holdListStart is how the file `hold` has begun since 0.12. Testing it avoids parsing such a file twice.
const holdListStart = `{"run":"","record":"","holds":[`

// Holds converts the file `hold` to an object with a list under the key "holds". Releases before 0.12 stored a single hold as
// the whole object. From 0.6 on, they added the list if there were several holds, and merged those into the outer object.
func Holds(text []byte) []byte {
	if len(text) == 0 || bytes.HasPrefix(text, []byte(holdListStart)) {
		return text
	}
	var stored struct {
		Holds []json.RawMessage `json:"holds"`
	}
	if json.Unmarshal(text, &stored) != nil || len(stored.Holds) > 0 {
		return text
	}
	return slices.Concat([]byte(holdListStart), text, []byte("]}"))
}
