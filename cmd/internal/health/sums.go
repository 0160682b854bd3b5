package health

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"maps"
	"strings"

	"github.com/settle-cm/settle/model/secret"
)

// Sums hide the secrets of a manifest in a short text, although the state does not hold them.
// A command may print any of them, and its last line leaves the host in a message.
type Sums struct {
	Salt string `json:"salt"`
	// Lengths has the length of each form of a secret, by the sum of its first maxHead bytes.
	Lengths map[string]int `json:"lengths"`
}

// maxHead bounds the sums that Redact makes at each place of a text.
const maxHead = 32

// next returns the sums of some secrets, with these too if the apply keeps former questions. It keeps the salt, so
// that a converged apply writes nothing.
func (s Sums) next(secrets []string, keepsFormer bool) Sums {
	next := Sums{Salt: cmp.Or(s.Salt, rand.Text()), Lengths: map[string]int{}}
	if keepsFormer {
		maps.Copy(next.Lengths, s.Lengths)
	}
	for _, form := range secret.ListForms(secrets) {
		sum := next.sum(form[:min(len(form), maxHead)])
		next.Lengths[sum] = max(next.Lengths[sum], len(form))
	}
	if len(next.Lengths) == 0 {
		return Sums{}
	}
	return next
}

func (s Sums) sum(head string) string {
	sum := sha256.Sum256([]byte(s.Salt + head))
	return base64.StdEncoding.EncodeToString(sum[:9])
}

// Redact replaces each secret by ***, also one of which the text has only the first maxHead bytes.
func (s Sums) Redact(text string) string {
	if len(s.Lengths) == 0 {
		return text
	}
	var b strings.Builder
	hiddenUntil := -1
	for at := range len(text) {
		length := s.measureAt(text[at:])
		if length > 0 && at > hiddenUntil {
			b.WriteString("***")
		}
		if length > 0 {
			hiddenUntil = max(hiddenUntil, at+length)
		}
		if at >= hiddenUntil {
			b.WriteByte(text[at])
		}
	}
	return b.String()
}

// measureAt returns the length of the longest secret with which a text begins, or 0.
func (s Sums) measureAt(text string) (length int) {
	for n := secret.MinLength; n <= min(len(text), maxHead); n++ {
		length = max(length, s.Lengths[s.sum(text[:n])])
	}
	return length
}
