package archive

import (
	"fmt"
	"net/url"
	"path"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/servers/unpack"
)

const formats = "settle reads tar, tar.gz, tgz, tar.bz2, tar.xz, tar.zst and zip"

// minSecret is the length from which the value of a header is redacted everywhere. Shorter
// ones, such as a version, are no secrets, and a warning of them would be noise.
const minSecret = 4

// decode turns the properties of one resource into an archive. It records every
// mistake in the body.
func (t *types) decode(b *model.Body) model.Spec {
	a := &archive{
		types: t, base: b.Base, absent: b.Text("ensure") == "absent", strip: b.Values["strip"].Int,
		purge: b.Bool("purge"), cleanup: b.Bool("cleanup"), owner: b.Text("owner"), group: b.Text("group"),
		sensitive: b.Bool("sensitive"), timeout: b.Duration("timeout"), checksOnRefresh: b.Text("on_refresh") == "check",
		stays: b.Has("undo") && !b.Bool("undo"),
	}
	if b.Has("backup") {
		a.backup = new(b.Bool("backup"))
	}
	b.RefuseGroupIn("owner")
	a.decodePaths(b)
	a.decodeRequest(b)
	a.decodeChecksum(b)
	a.decodeFormat(b)
	a.refuseConflicts(b)
	a.refusePlaces(b)
	a.claim(b)
	return a
}

func (a *archive) decodePaths(b *model.Body) {
	switch {
	case b.Has("path"):
		a.path = resolvePath(b, "path", b.Values["path"])
		b.RefuseDirectoryName("path", b.Values["path"])
	case filepath.IsAbs(b.Name):
		a.path = filepath.Clean(b.Name)
		b.RefuseDirectoryName("", model.Value{Pos: b.Pos, Text: b.Name})
	}
	if b.Has("extract_parent") {
		a.extract = resolvePath(b, "extract_parent", b.Values["extract_parent"])
	}
	for _, v := range b.Each("creates") {
		if path := resolvePath(b, "creates", v); path != "" {
			a.creates = append(a.creates, path)
		}
	}
}

// resolvePath returns an absolute path, "" after refusing the value.
func resolvePath(b *model.Body, property string, v model.Value) string {
	if v.Text == "" {
		b.RefuseAt(v.Pos, property, "the path is empty", "drop it, or name a path")
		return ""
	}
	path, ok := b.ResolvePath(property, v)
	if !ok {
		return ""
	}
	return path
}

// headerName matches what HTTP takes for the name of a header.
var headerName = model.Pattern("^[A-Za-z0-9!#$%&'*+.^_`|~-]+$")

func (a *archive) decodeRequest(b *model.Body) {
	a.request = download.Request{URL: b.Text("url"), Username: b.Text("username"), Password: b.Text("password")}
	switch {
	case b.Has("url"):
		if err := a.Download.Check(a.request.URL); err != nil {
			b.Refuse("url", err.Error(), model.SuggestionOf(err))
		}
	case !a.absent:
		b.Refuse("url", "url is missing", "say where the archive comes from")
	}
	if u, err := url.Parse(a.request.URL); err == nil && u.Scheme == "file" && !a.absent {
		b.ReadPath(filepath.Clean(u.Path))
	}
	authorized := a.decodeHeaders(b)
	if a.request.Password != "" {
		b.Secrets = append(b.Secrets, a.request.Password)
	}
	if a.sensitive && a.request.URL != "" {
		b.Secrets = append(b.Secrets, a.request.URL)
	}
	switch {
	case strings.Contains(a.request.Username, ":"):
		b.Refuse("username", "basic authentication has no user with a colon", "put the user and the password into username and password")
	case b.Has("password") && !b.Has("username"):
		b.Refuse("password", "a password needs a user", "set username")
	case b.Has("username") && authorized:
		b.Refuse("username", "the headers have an Authorization already", "drop one of them")
	}
}

// decodeHeaders adds the headers to the request. authorized reports whether one of them
// is Authorization.
func (a *archive) decodeHeaders(b *model.Body) (authorized bool) {
	for _, h := range b.Values["headers"].Pairs {
		authorized = authorized || strings.EqualFold(h.Key, "Authorization")
		switch {
		case !headerName().MatchString(h.Key):
			b.RefuseAt(h.Pos, "headers", fmt.Sprintf("%q is no name of a header", h.Key), "write letters, digits and -")
		case strings.ContainsAny(h.Value.Text, "\r\n"):
			b.RefuseAt(h.Pos, "headers", "the value of "+h.Key+" has several lines", "write it on one line")
		}
		a.request.Headers = append(a.request.Headers, h)
		if len(strings.TrimSpace(h.Value.Text)) >= minSecret {
			b.Secrets = append(b.Secrets, h.Value.Text)
		}
	}
	return authorized
}

func (a *archive) decodeChecksum(b *model.Body) {
	if b.Has("checksum") {
		sum, err := download.ParseChecksum(b.Text("checksum"))
		if err != nil {
			b.Refuse("checksum", err.Error(), model.SuggestionOf(err))
		}
		a.request.Checksum = sum
		return
	}
	if strings.HasPrefix(strings.ToLower(a.request.URL), "http://") && !a.absent {
		b.Warn("url", "http without a checksum: any host on the way can replace the archive", "set checksum, or use https")
	}
}

// otherFormat matches the names of archives that settle does not read, so that a download can be spared.
var otherFormat = model.Pattern(`(?i)\.(7z|rar|deb|rpm|iso|dmg|cab|msi|tar\.(lz|lz4|lzma|lzo|br|z))$`)

// fileName returns the name of the archive: that of path if it has a suffix, else that of the url.
func (a *archive) fileName() string {
	_, name, _ := strings.Cut(a.request.Address(), "://")
	if _, name, _ = strings.Cut(name, "/"); name != "" {
		name = path.Base(name)
	}
	if plain, err := url.PathUnescape(name); err == nil && name != "" {
		name = path.Base(plain)
	}
	if a.path != "" && (name == "" || filepath.Ext(a.path) != "") {
		return filepath.Base(a.path)
	}
	return name
}

// decodeFormat finds the format: that of path, else that of url. Many URLs end in a
// word such as "download", and then the content says what it is.
func (a *archive) decodeFormat(b *model.Body) {
	ofURL, ofPath := unpack.Format(a.request.Address()), unpack.Format(a.path)
	if a.format = ofPath; a.path == "" || ofPath == "" {
		a.format = ofURL
	}
	if a.absent {
		return
	}
	if ofURL != "" && ofPath != "" && ofURL != ofPath {
		b.Refuse("path", fmt.Sprintf("its name says %s, and that of the url %s", ofPath, ofURL), "give both the same ending")
		return
	}
	if a.extract != "" && a.format == "" && otherFormat().MatchString(a.fileName()) {
		b.Refuse("extract_parent", "the format of the archive is not known by its name", "unpack it with an exec: "+formats)
	}
}

// refuseConflicts refuses combinations of properties that have no meaning.
func (a *archive) refuseConflicts(b *model.Body) {
	if a.absent {
		if a.path == "" {
			b.Refuse("ensure", "ensure: absent removes the archive at path, and there is none", "set path")
		}
		return
	}
	if a.strip < 0 {
		b.Refuse("strip", "strip cannot be negative", "write how many leading elements are dropped")
	}
	if a.extract == "" && !b.Has("extract_parent") {
		for _, property := range []string{"strip", "purge", "creates", "cleanup"} {
			v, ok := b.Values[property]
			switch {
			case !ok || v.Default:
			case b.CCM && property == "creates": // CCM accepts it
				b.Warn(property, "nothing is unpacked without extract_parent, so creates has no effect", "set extract_parent")
				a.creates = nil
			default:
				b.Refuse(property, property+" means nothing without extract_parent", "set extract_parent")
			}
		}
		if a.path == "" && !b.Has("path") {
			b.Refuse("", "the archive is neither kept nor unpacked", "set path, extract_parent or both")
		}
		return
	}
	switch {
	case a.cleanup && a.path == "":
		b.Refuse("cleanup", "cleanup removes the archive at path, and there is none", "drop cleanup")
	case a.cleanup && len(a.creates) == 0:
		b.Refuse("cleanup", "after cleanup only creates shows that the archive was unpacked", "set creates")
	}
}

// refusePlaces refuses paths that an archive must not take. With purge, a wrong path
// removes a whole directory, so everything that can be known from the manifest is
// refused here; a mount point is found when settle looks at the machine.
func (a *archive) refusePlaces(b *model.Body) {
	property := "path"
	if !b.Has("path") {
		property = ""
	}
	if a.path != "" && a.path == filepath.Dir(a.path) {
		b.Refuse(property, a.path+" is a directory", "name the file")
	}
	for _, place := range []struct{ property, path string }{{property, a.path}, {"extract_parent", a.extract}} {
		if disk.IsWithin(place.path, a.StateDir) {
			b.Refuse(place.property, place.path+" is in the state directory of settle", "choose another place")
		}
	}
	if a.extract == "" {
		return
	}
	switch {
	case a.path == a.extract:
		b.Refuse("extract_parent", "path is the same", "unpack into a directory of its own")
	case !a.purge:
	case a.extract == filepath.Dir(a.extract):
		b.Refuse("purge", "purge would remove everything in "+a.extract, "name a directory that is the archive's alone")
	case disk.IsWithin(a.StateDir, a.extract):
		b.Refuse("purge", "purge would remove the state directory of settle in "+a.extract, "name a directory that is the archive's alone")
	case disk.IsWithin(a.path, a.extract):
		b.Refuse("purge", "purge would remove the archive itself, which is kept in "+a.extract, "keep it elsewhere")
	case disk.IsWithin(a.base.Dir, a.extract):
		b.Refuse("purge", "purge would remove the manifest, which is in "+a.extract, "name a directory that is the archive's alone")
	}
}

// claim tells the loader which paths the resource writes. Several archives may be merged
// into one directory, so only a purged directory is claimed.
func (a *archive) claim(b *model.Body) {
	if a.path != "" {
		b.ClaimPath("path", a.path)
	}
	if a.keeps() && !a.absent {
		b.Owns("path", model.PathObject(a.path), model.PartContent)
	}
	if !a.absent {
		b.NeedsAccount("owner", "group")
	}
	if a.extract == "" || a.absent {
		return
	}
	number := int32(1)
	if !b.Off {
		shared, _ := a.places.LoadOrStore(a.extract, &place{})
		number = shared.(*place).archives.Add(1)
	}
	// As owners of parts of one directory they take turns. A number outlasts a new name and a new url.
	a.first, a.part = number == 1, fmt.Sprint("archive ", number)
	b.Owns("extract_parent", model.PathObject(a.extract), a.part)
	if a.purge {
		b.ClaimPath("extract_parent", a.extract)
	}
	if a.purge && !b.Off && a.Purged != nil {
		a.Purged.Store(a.extract, b.Ref)
	}
	if a.extract != filepath.Dir(a.extract) { // everything is below the root
		b.Occupied = model.OccupiedPath{Path: a.extract, Fills: true, Whole: a.purge}
	}
}
