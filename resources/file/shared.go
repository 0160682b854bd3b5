package file

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Unified returns a unified diff of two strings, redacted and limited in size. It returns "" if they are equal.
func Unified(from, to, before, after string, redact model.Redactor) string {
	return kit.Differ{Redact: redact}.Unified(from, to, before, after)
}

// DecodeMode decodes an octal `mode` property. It returns nil if `mode` is unset, or after reporting an invalid value.
func DecodeMode(b *model.Body) *uint32 { return decodeMode(b) }
