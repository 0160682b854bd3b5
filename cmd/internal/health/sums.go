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

// SecretDigests holds salted digests of a manifest's secrets, to redact them without storing them. A check command may print any
// secret, and its last line of output leaves the host in a message.
type SecretDigests struct {
	Salt string `json:"salt"`
	// Lengths maps the digest of a secret's first maxHead bytes to its full length, for each form in secret.ListForms.
	Lengths map[string]int `json:"lengths"`
}

// maxHead limits how many digests Redact computes at each offset.
const maxHead = 32

// next returns the digests of secrets, plus those in s if keepsFormer is true. It reuses the salt, so that an apply without
// changes writes nothing.
func (s SecretDigests) next(secrets []string, keepsFormer bool) SecretDigests {
	next := SecretDigests{Salt: cmp.Or(s.Salt, rand.Text()), Lengths: map[string]int{}}
	if keepsFormer {
		maps.Copy(next.Lengths, s.Lengths)
	}
	for _, form := range secret.ListForms(secrets) {
		sum := next.sum(form[:min(len(form), maxHead)])
		next.Lengths[sum] = max(next.Lengths[sum], len(form))
	}
	if len(next.Lengths) == 0 {
		return SecretDigests{}
	}
	return next
}

func (s SecretDigests) sum(head string) string {
	sum := sha256.Sum256([]byte(s.Salt + head))
	return base64.StdEncoding.EncodeToString(sum[:9])
}

// Redact replaces each secret in text with ***, even if only its first maxHead bytes appear.
func (s SecretDigests) Redact(text string) string {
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

// measureAt returns the length of the longest secret at the start of text, or 0.
func (s SecretDigests) measureAt(text string) (length int) {
	for n := secret.MinLength; n <= min(len(text), maxHead); n++ {
		length = max(length, s.Lengths[s.sum(text[:n])])
	}
	return length
}
