package inputs

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
)

// ownerExecutes is the only bit of a mode that counts, as in git. The other bits depend on the umask of a checkout.
const ownerExecutes = 0o100

// attributes are what git records of a file besides its name and content.
type attributes struct {
	isExecutable bool
	target       string // of a symlink
}

// sumAttributes returns Found.Attributes. An absolute target in the command's directory counts relative to that
// directory, so that two checkouts have the same digests.
func sumAttributes(q *Query, files []file) map[string]string {
	if q.Key == nil {
		return nil
	}
	var digests map[string]string
	add := func(path, attribute string) {
		if digests == nil {
			digests = map[string]string{}
		}
		digests[sumAttribute(q.Key, path, attribute)] = path
	}
	for i := range files {
		f := &files[i]
		if f.attributes.isExecutable {
			add(f.path, "executable")
		}
		if target := f.attributes.target; target != "" {
			if inside, ok := strings.CutPrefix(target, q.Dir+"/"); ok {
				target = "\x00" + inside
			}
			add(f.path, "symlink to "+target)
		}
	}
	return digests
}

// sumAttribute returns a key of Found.Attributes.
func sumAttribute(key []byte, path, attribute string) string {
	mac := hmac.New(sha256.New, key)
	mac.Write(appendText(appendText(nil, path), attribute))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:sumLen/2])
}
