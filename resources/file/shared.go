package file

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Owners returns functions that find the ids of users and groups, for other types.
func Owners() (uid, gid func(name string) (uint32, error)) { return accounts.UID, accounts.GID }

// Unified returns the difference of two texts in the unified format, without secrets and within
// bounds. It is "" when the texts are equal.
func Unified(from, to, before, after string, redact model.Redactor) string {
	return kit.Differ{Redact: redact}.Unified(from, to, before, after)
}

// DecodeMode reads the property mode as a file does. It returns nil without the property, and after refusing it.
func DecodeMode(b *model.Body) *uint32 { return decodeMode(b) }
