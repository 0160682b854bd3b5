package download

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"github.com/settle-cm/settle/model"
)

// A checksum decides whether something is downloaded. So a new URL with the old checksum would be
// skipped in silence, although it is either a mirror or a forgotten checksum. Types remember the
// Source, and download a new one once to tell which.

// The reasons of a resource that downloads only to compare: before, and after a match.
const (
	NewSource   = "the url changed and the checksum did not: it is downloaded once, to compare"
	SameContent = "the new url has the same content"
)

// credentials matches a query that grants access. Such a query may be another one in each run.
var credentials = model.Pattern(`(?i)(^|&)[^=&]*(sig|token|key|auth|secret|passw|credential|expires|jwt|hmac)[^=&]*=`)

// Source returns one word that identifies the URL without showing it. A query counts, because it
// may select the version, unless it holds credentials or a secret.
func (r Request) Source(redact model.Redactor) string {
	_, query, _ := strings.Cut(r.URL, "?")
	query, _, _ = strings.Cut(query, "#")
	if credentials().MatchString(query) || redact.Redact(query) != query {
		query = ""
	}
	return shorten(r.Address()) + "?" + shorten(query)
}

func shorten(text string) string {
	const length = 9
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:length])
}

// IsOtherSource reports whether a remembered Source is known and is not the current one. Version
// 0.1 remembered only the part before the query.
func IsOtherSource(remembered, current string) bool {
	return remembered != "" && remembered != current && !strings.HasPrefix(current, remembered+"?")
}

// Compare downloads a request that has a checksum, and keeps nothing of it. again reports whether
// the transfer failed, so that another attempt may help.
func (f Functions) Compare(ctx context.Context, r Request) (again bool, err error) {
	is, err := f.Get(ctx, r, io.Discard)
	if err != nil && is.Hex != "" {
		return false, fmt.Errorf("the url changed and the checksum did not: %w; for another version, set its checksum too", err)
	}
	return err != nil, err
}
