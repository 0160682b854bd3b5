package download

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// A file is downloaded only if its checksum differs, so a changed URL with an unchanged checksum would be silently ignored.
// The new URL is either a mirror, or the user forgot to update the checksum. To find out which, resource types store the
// Source, and download once when it changes.

// Reasons reported when a resource downloads only to verify a new URL: before the download, and after the checksum matched.
const (
	NewSource   = "the url changed and the checksum did not: it is downloaded once, to compare"
	SameContent = "the new url has the same content"
)

var (
	// signature matches the query of a signed URL, whose other parameters may differ on every run too.
	signature = model.Pattern(`(?i)(^|&)[^=&]*(sig|credential|expires|jwt|hmac)[^=&]*=`)
	// token matches a query parameter that is a credential.
	token = model.Pattern(`(?i)(^|&)[^=&]*(` + secret.Words + `)[^=&]*=[^&]*`)
)

// Source returns a short hash that identifies the URL without revealing it. The query is included because it may select the
// version, but without its tokens and secrets. The query of a signed URL is omitted.
func (r Request) Source(redact model.Redactor) string {
	_, query, _ := strings.Cut(r.URL, "?")
	query, _, _ = strings.Cut(query, "#")
	address := shorten(r.Address()) + "?"
	public := token().ReplaceAllString(redact.Redact(query), "")
	switch {
	case signature().MatchString(query):
		return address + shorten("")
	case public != query:
		return address + shorten("") + "?" + shorten(public)
	}
	return address + shorten(query)
}

func shorten(text string) string {
	const length = 9
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:length])
}

// IsOtherSource reports whether a stored Source is non-empty and differs from the current one. A stored Source may lack
// the last part: 0.1 stored no query, and 0.11 stored an empty query in place of a query with a token or a secret.
func IsOtherSource(remembered, current string) bool {
	return remembered != "" && remembered != current && !strings.HasPrefix(current, remembered+"?")
}

// Compare downloads r to verify its checksum, and discards the content. again reports whether the transfer itself failed,
// so that a retry may help.
func (f Functions) Compare(ctx context.Context, r Request) (again bool, err error) {
	is, err := f.Get(ctx, r, io.Discard)
	if err != nil && is.Hex != "" {
		return false, fmt.Errorf("the url changed and the checksum did not: %w; for another version, set its checksum too", err)
	}
	return err != nil, err
}
