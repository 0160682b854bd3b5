package download

import (
	"strings"
	"testing"
)

func TestAPastedChecksumIsRead(t *testing.T) {
	t.Parallel()
	short, long := strings.Repeat("ab", 32), strings.Repeat("cd", 64)
	for text, want := range map[string]string{
		short + "  app:1.tar.gz":             "sha256:" + short,
		short + "\tapp.zip":                  "sha256:" + short,
		"sha256=" + short:                    "sha256:" + short,
		short + " *app.zip":                  "sha256:" + short,
		"sha256:" + short + "  -":            "sha256:" + short,
		"sha256: " + short:                   "sha256:" + short,
		"SHA256 (my app.tgz) = " + short:     "sha256:" + short,
		"SHA2-512(app.tgz)= " + long:         "sha512:" + long,
		long:                                 "sha512:" + long,
		long + "  app.tgz":                   "sha512:" + long,
		short[:40] + "  app.tgz":             "SHA-1",
		short[:32]:                           "MD5",
		short[:63]:                           "not 63",
		"https://example.org/app.tgz.sha256": "not the URL",
	} {
		sum, err := ParseChecksum(text)
		if got := sum.String(); got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q gives %q, %v; want %s", text, got, err, want)
		}
	}
}
