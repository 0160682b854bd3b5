package repository

import (
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// keyServer serves PPA keys by fingerprint. It is not trusted: downloaded keys are verified like any other.
const keyServer = "https://keyserver.ubuntu.com/pks/lookup?op=get&options=mr&exact=on&search=0x"

var ppaName = model.Pattern(`^ppa:[a-z0-9][a-z0-9.+-]*/[a-z0-9][a-z0-9.+-]*$`)

// decodePPA expands a `url` of the form ppa:OWNER/NAME to the Launchpad URL, and decodes the key.
func (r *repository) decodePPA(b *model.Body) {
	name := strings.TrimPrefix(r.url, "ppa:")
	switch {
	case !ppaName().MatchString(r.url):
		b.Refuse("url", fmt.Sprintf("%q is not the name of a PPA", r.url), "write ppa:OWNER/NAME in lower case")
	case r.provider == dnf:
		b.Refuse("url", "dnf has no PPAs", "write the address of an rpm repository")
	case r.absent:
	case b.Has("key"):
		r.key = r.decodeKey(b)
	case len(b.Each("fingerprint")) == 0:
		b.Refuse("url", "a PPA needs the fingerprint of its key",
			"set fingerprint from the technical details at https://launchpad.net/~"+strings.Replace(name, "/", "/+archive/ubuntu/", 1))
	case b.Has("checksum"):
		b.Refuse("checksum", "the key of a PPA is known by its fingerprint", "leave it out")
	default:
		r.key = &key{fingerprints: decodeFingerprints(b), now: time.Now()}
		for _, fingerprint := range r.key.fingerprints {
			r.key.parts = append(r.key.parts, &key{url: keyServer + fingerprint})
		}
	}
	r.url, r.isPPA = "https://ppa.launchpadcontent.net/"+name+"/ubuntu", true
}
