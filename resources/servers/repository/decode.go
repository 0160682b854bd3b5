package repository

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/packages"
)

var (
	// validID matches the names that apt reads in sources.list.d; it ignores other files.
	validID     = model.Pattern(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)
	validURL    = model.Pattern(`^[a-z][a-z0-9+]*:/`)
	credentials = model.Pattern(`^[a-z0-9+]+://[^/$@]*@`) // excludes $, since dnf may take credentials from variables
	fingerprint = model.Pattern(`^([0-9A-F]{40}|[0-9A-F]{64})$`)
)

// decode decodes a repository resource, and records all validation errors in b.
func (m *machine) decode(b *model.Body) model.Spec {
	if b.Bool("ansible") {
		return m.decodeListed(b)
	}
	if b.Has("file") {
		b.Refuse("file", "file is for a repository with ansible: true", "set repository to name its files")
	}
	r := &repository{
		machine: m, provider: b.Text("provider"), absent: b.Text("ensure") == "absent",
		sensitive: b.Bool("sensitive"), timeout: b.Duration("timeout"),
		id: cmp.Or(b.Text("repository"), b.Name), url: b.Text("url"), priority: decodePriority(b), options: decodeOptions(b),
		suites: decodeWords(b, "suites"), components: decodeWords(b, "components"), architectures: decodeWords(b, "architectures"),
	}
	if r.id != "" && !validID().MatchString(r.id) {
		b.Refuse("repository", fmt.Sprintf("%q cannot name the file of a repository", r.id), "use letters, digits, dots, hyphens and underscores, and write the address as url")
		return r
	}
	if strings.HasPrefix(r.url, "ppa:") {
		r.decodePPA(b)
	} else {
		r.checkURL(b)
	}
	r.checkSuites(b)
	if !r.absent && !r.isPPA {
		r.key = m.decodeKey(b)
	}
	r.claim(b)
	return r
}

// decodeWords reads a list whose items may also be separated by spaces, as they are in the file.
func decodeWords(b *model.Body, property string) []string {
	words := strings.Fields(strings.Join(b.Texts(property), " "))
	switch {
	case b.Has(property) && len(words) == 0:
		b.Refuse(property, property+" is empty", "leave it out")
	case slices.ContainsFunc(words, func(word string) bool { return strings.ContainsAny(word, ",#") }):
		b.Refuse(property, "an item has a comma or a # in it", "write a list: [a, b]")
	}
	return words
}

func (r *repository) checkURL(b *model.Body) {
	switch {
	case r.url == "" && (r.absent || r.hasOption("metalink") || r.hasOption("mirrorlist")):
	case r.url == "":
		b.Refuse("url", "url is missing", "write the address of the repository")
	case strings.HasPrefix(r.url, "deb "):
		b.Refuse("url", "this is a line of sources.list", "write its parts as url, suites and components")
	case !validURL().MatchString(r.url):
		b.Refuse("url", "this is not a URL", "write https://HOST/PATH or file:///PATH")
	case strings.ContainsFunc(r.url, func(c rune) bool { return unicode.IsSpace(c) || unicode.IsControl(c) }):
		b.Refuse("url", "the URL has a space in it", "write suites and components as properties, and a space as %20")
	case credentials().MatchString(r.url):
		b.Refuse("url", "every user could read the password in this URL", "put it into a file in /etc/apt/auth.conf.d or /etc/dnf/vars")
	case strings.HasSuffix(r.url, ".repo"):
		b.Refuse("url", "this is a file that describes a repository", "write its baseurl as url, and its gpgkey as key")
	}
}

func (r *repository) checkSuites(b *model.Body) {
	isFlat := slices.ContainsFunc(r.suites, isDirectory)
	switch property := r.findAptProperty(); {
	case r.provider == dnf && property != "":
		b.Refuse(property, "dnf has no "+property, "leave it out")
	case isFlat && len(r.components) > 0:
		b.Refuse("components", "a flat repository has no components", "leave it out, or write suites without a slash at the end")
	case isFlat && slices.ContainsFunc(r.suites, func(suite string) bool { return !isDirectory(suite) }):
		b.Refuse("suites", "a directory cannot stand beside a suite", "declare two repositories")
	}
	for _, name := range r.architectures {
		if debian, ok := map[string]string{"x86_64": "amd64", "aarch64": "arm64"}[name]; ok {
			b.Refuse("architectures", "apt has no architecture "+name, "write "+debian)
		}
	}
}

// claim registers the files and objects that the resource owns and needs. Without `provider` it claims the files for both
// apt and dnf, because the host's package manager is not known yet.
func (r *repository) claim(b *model.Body) {
	b.Owns("repository", packages.Repository(r.id), model.Whole)
	b.Provides(packages.Repository(""))
	for _, other := range r.declared {
		if r.url != "" && placeOf(other.url) == placeOf(r.url) && other.id != r.id && !other.absent { // apt requires the same key for both, so order them
			b.Needs(packages.Repository(other.id))
		}
	}
	if !b.Off {
		r.declared = append(r.declared, r)
	}
	if r.priority != nil && r.provider != dnf {
		b.Owns("priority", model.PathObject(pinPath(r.id)), model.Whole)
		b.Needs(model.PathObject(path.Dir(pinPath(r.id))))
	}
	for _, manager := range []string{apt, dnf} {
		if r.provider != "" && r.provider != manager {
			continue
		}
		at := placesOf(manager, r.id)
		for _, file := range []string{at.source, at.keyring} {
			b.Owns("repository", model.PathObject(file), model.Whole)
			b.Needs(model.PathObject(path.Dir(file)))
		}
	}
}

// decodeKey decodes `key`, `fingerprint` and `checksum`. It returns nil if `key` is not set.
func (m *machine) decodeKey(b *model.Body) *key {
	v, ok := b.Values["key"]
	if !ok {
		for _, property := range []string{"fingerprint", "checksum"} {
			if b.Has(property) {
				b.Refuse(property, "there is no key to compare with it", "set key to a file or an https URL")
			}
		}
		return nil
	}
	k := &key{fingerprints: decodeFingerprints(b), now: time.Now()}
	if b.Has("checksum") {
		var err error
		if k.checksum, err = download.ParseChecksum(b.Text("checksum")); err != nil {
			b.Refuse("checksum", err.Error(), model.SuggestionOf(err))
		}
	}
	items := v.Each()
	switch {
	case len(items) == 1:
		m.decodePart(b, items[0], k)
		return k
	case len(items) == 0:
		b.Refuse("key", "key is empty", "leave it out")
	case b.Has("checksum"):
		b.Refuse("checksum", "a checksum is for one key", "list the fingerprints of all keys in fingerprint")
	}
	for _, item := range items {
		k.parts = append(k.parts, &key{})
		m.decodePart(b, item, k.parts[len(k.parts)-1])
	}
	return k
}

func decodeFingerprints(b *model.Body) (all []string) {
	for _, v := range b.Each("fingerprint") {
		text := strings.TrimPrefix(strings.ToUpper(strings.Join(strings.Fields(v.Text), "")), "0X")
		if !fingerprint().MatchString(text) {
			b.RefuseAt(v.Pos, "fingerprint", fmt.Sprintf("%q is not a whole fingerprint", v.Text), "write all 40 hexadecimal digits, as gpg --show-keys prints them")
		}
		all = append(all, text)
	}
	return all
}

// isLoopback reports whether text is an http URL for localhost or a loopback address.
func isLoopback(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname()) // on error, IsLoopback is false
	return u.Hostname() == "localhost" || address.IsLoopback()
}
