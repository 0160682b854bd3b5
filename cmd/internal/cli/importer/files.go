package importer

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/cli/importer/playbook"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// This file has the rules of the modules that write whole files.

// checkPath makes a decision of a path that Ansible starts at the home of the login.
func (c *conversion) checkPath(property string) {
	text := c.guess(c.main.text(property))
	if !strings.HasPrefix(text, "/") && !strings.HasPrefix(text, "{") && (text != "" || c.main.get(property) == nil) {
		c.decide("its " + property + " is missing, relative or begins with ~: write the absolute path")
	}
}

// takeUser uses up the become_user of a task whose resource names its owner and group.
func (c *conversion) takeUser() {
	if c.main.get("owner") != nil && c.main.get("group") != nil || c.main.text("ensure") == "absent" {
		c.user = ""
	}
}

func convertFile(c *conversion) {
	e, state, recurses := c.main, c.text("state"), c.truth(false, "recurse")
	c.checkPath("path")
	c.takeUser()
	switch {
	case state == "absent":
		e.properties = slices.DeleteFunc(e.properties, func(p playbook.Pair) bool { return p.Key != "path" && p.Key != "ensure" })
		e.set("force", word("true"))
	case state == "link":
		c.convertLink()
	case e.get("target") != nil:
		c.decide("it has src without state: link: write ensure: link if a link is meant")
	case state == "directory" || recurses:
		c.convertDirectory(recurses)
	case state == "touch" && c.Argument("modification_time") == nil && len(c.Notify) > 0:
		c.decide("it touches the file in each run, and so notifies its handler: write a command that always runs")
	case state == "touch" && c.Argument("modification_time") == nil:
		c.remark("settle creates the file, and leaves its times alone.")
	case state != "touch" && c.isFolder(e.text("path")):
		e.set("ensure", str("directory"))
	}
}

func (c *conversion) convertDirectory(recurses bool) {
	e := c.main
	e.set("ensure", str("directory"))
	isUsual := func(property string, usual ...string) bool {
		return e.get(property) == nil || slices.Contains(usual, e.text(property))
	}
	parent := path.Dir(strings.TrimSuffix(e.text("path"), "/"))
	switch {
	case slices.Contains(systemFolders(), parent):
	case isUsual("owner", "root") && isUsual("group", "root") && isUsual("mode", "0755", "755"):
		e.set("parents", word("true"))
	default:
		e.set("same_parents", word("true"))
	}
	if recurses && (e.get("owner") != nil || e.get("group") != nil) {
		e.set("recurse_owner", word("true"))
	}
	if recurses && e.get("mode") != nil {
		e.set("recurse_mode", word("true"))
		c.remark("A directory that may be read also gets the right to enter it.")
	}
}

// convertLink converts a link. Ansible gives its attributes to the target, unless follow is false.
func (c *conversion) convertLink() {
	e := c.main
	var ofTarget []playbook.Pair
	for _, property := range []string{"owner", "group", "mode"} {
		if n := e.get(property); n != nil && c.truth(true, "follow") {
			ofTarget = append(ofTarget, playbook.Pair{Key: property, Value: n})
			e.unset(property)
		}
	}
	e.unset("mode")
	if slices.ContainsFunc(ofTarget, func(p playbook.Pair) bool { return p.Value.Value != "root" }) {
		c.decide("Ansible gives its owner, group and mode to the target of the link: declare them at the target, and write the link without them")
	}
}

// systemFolders returns directories that every machine has.
func systemFolders() []string {
	return strings.Fields(`/ /etc /opt /srv /var /home /root /tmp /run /mnt /usr/bin /usr/sbin /usr/local /usr/local/bin /usr/local/sbin /usr/local/etc
		/usr/local/src /usr/share /usr/src /var/lib /var/log /var/tmp /var/cache /etc/default /etc/systemd/system /lib/systemd/system
		/etc/cron.daily /etc/cron.hourly /etc/cron.weekly /etc/cron.monthly`)
}

// isFolder reports whether the project shows that a path is a directory.
func (c *conversion) isFolder(text string) bool {
	guessed := c.guess(text)
	return c.folders[text] || strings.HasSuffix(guessed, "/") || strings.HasSuffix(guessed, ".d") || slices.Contains(systemFolders(), guessed)
}

// placeInFolder adds the name of a source to a path that is a directory, as Ansible does.
func (c *conversion) placeInFolder(source string) {
	dest := c.main.text("path")
	if !c.isFolder(dest) {
		return
	}
	name := source[strings.LastIndexByte(source, '/')+1:]
	if code, ok := toExpression(str(source)); playbook.IsTemplate(name) || strings.Contains(name, "}}") {
		if !ok {
			c.decide("its dest is a directory: add the name of the file to the path")
		}
		if m := output().FindAllStringSubmatchIndex(name, -1); len(m) == 1 && m[0][0] == 0 {
			name = "{{ " + enclose(name[m[0][2]:m[0][3]]) + " | basename }}" + name[m[0][1]:]
		} else {
			name = "{{ " + code + " | basename }}"
		}
	}
	if c.main.set("path", str(strings.TrimSuffix(dest, "/")+"/"+name)); strings.HasSuffix(dest, "/") && c.Module != "get_url" && !slices.Contains(systemFolders(), path.Clean(dest)) {
		c.main.set("parents", word("true"))
	}
}

var rolePath = model.Pattern(`^\{\{\s*(role_path|playbook_dir)\s*\}\}/`)

// findSource returns the paths of the files that the src of a task may stand for, and the src for its resource.
func (c *conversion) findSource(subdir string) (paths []string, source string) {
	source = c.text("src")
	dirs := []string{c.draft.Dir, filepath.Join(c.draft.Dir, "tasks"), filepath.Dir(c.Pos.File), c.site.Dir}
	for _, play := range c.draft.plays {
		if play != nil {
			dirs = append(dirs, play.Dir)
		}
	}
	name := output().ReplaceAllString(rolePath().ReplaceAllString(source, ""), "*")
	for at, dir := range dirs {
		for _, place := range []string{filepath.Join(dir, subdir, name), filepath.Join(dir, name)} {
			if _, err := os.Stat(place); err == nil && !filepath.IsAbs(name) {
				if at > 0 && dir != c.site.Dir || strings.Contains(name, "..") || strings.Contains(source, "playbook_dir") {
					source = relate(c.draft.Dir, place) + choose(strings.HasSuffix(name, "/"), "/", "")
				}
				return []string{place}, source
			}
			if found, _ := filepath.Glob(place); len(found) > 0 && name != source && filepath.Dir(place) != filepath.Clean(dir) { // a malformed pattern finds nothing
				return found, source
			}
		}
	}
	if !playbook.IsTemplate(source) {
		c.decide("the project has no file " + source + ", and a host gets only the files of the project: add it, or correct the path")
	}
	return nil, source
}

func convertTemplate(c *conversion) {
	paths, source := c.findSource("templates")
	c.main.set("jinja", str(source))
	c.templates = paths
	c.checkPath("path")
	c.takeUser()
	c.placeInFolder(c.text("src"))
	c.sortProperties("path", "jinja")
}

func convertCopy(c *conversion) {
	e, source := c.main, c.text("src")
	c.checkPath("path")
	c.takeUser()
	defer c.sortProperties("path", "source", "content")
	switch content := e.get("content"); {
	case content != nil && content.Kind != yaml.ScalarNode:
		c.decide("its content is a list or a map: write it with to_json")
	case content != nil:
	case c.truth(false, "remote_src"):
		e.set("source", str(source))
		c.placeInFolder(source)
		if !strings.HasPrefix(c.guess(source), "/") && !playbook.IsTemplate(source) || strings.HasSuffix(source, "/") {
			c.decide("it copies a directory or a relative path on the host: write source with an absolute path, and recurse for a directory")
		}
	default:
		c.copyFromProject()
	}
}

func (c *conversion) copyFromProject() {
	e := c.main
	paths, source := c.findSource("files")
	e.set("source", str(source))
	if len(paths) == 1 && playbook.IsDir(paths[0]) || strings.HasSuffix(source, "/") {
		c.copyTree(source)
	} else {
		c.placeInFolder(c.text("src"))
	}
	c.readSources(listBelow(paths))
}

// readSources converts what follows from the content and the mode of the files to copy.
func (c *conversion) readSources(files []string) {
	e, vaults, hasOwnMode := c.main, 0, false
	for _, file := range files {
		if data, _ := bounded.ReadStart(file, bounded.Text); outside.IsVault(data) { // a load reports the error
			vaults++
		} else if bounded.Contains(file, "PRIVATE KEY-----") {
			e.set("sensitive", word("true"))
		}
		info, err := os.Stat(file)
		hasOwnMode = hasOwnMode || err == nil && info.Mode()&0o144 != 0o044
	}
	switch {
	case vaults > 0 && vaults < len(files):
		c.decide("some of its files are encrypted: write one resource with decrypt: true for these, and one for the others")
	case vaults > 0 && e.get("mode") == nil:
		c.remark("A decrypted file that is new gets the mode 0600. Ansible gave it 0644.")
		fallthrough
	case vaults > 0:
		e.set("decrypt", word("true"))
	case hasOwnMode && e.get("mode") == nil:
		c.remark("A new copy is executable or private if its source is. Ansible gave it the mode 0644.")
	}
}

// listBelow returns the files at some paths and below them.
func listBelow(paths []string) (files []string) {
	for _, top := range paths {
		_ = filepath.WalkDir(top, func(file string, d fs.DirEntry, _ error) error { // a load reports the errors
			if d != nil && !d.IsDir() {
				files = append(files, file)
			}
			return nil
		})
	}
	return files
}

// copyTree converts the copy of a directory. Without a slash at the end of src, the directory itself goes into dest.
func (c *conversion) copyTree(source string) {
	e := c.main
	dest := cmp.Or(strings.TrimSuffix(e.text("path"), "/"), "/")
	if !strings.HasSuffix(source, "/") {
		dest = strings.TrimSuffix(dest, "/") + "/" + path.Base(source)
	}
	e.set("path", str(dest))
	e.set("recurse", word("true"))
	e.set("parents", word("true"))
	isRoots := func(property string) bool { return cmp.Or(e.text(property), "root") == "root" }
	if !isRoots("owner") || !isRoots("group") || e.get("mode") != nil || dest == "/" {
		c.decide("it copies a directory with an owner or a mode, which Ansible gives only to some of its entries: write a file with source and recurse, and look at its plan")
	}
}

// sortProperties moves some properties to the front.
func (c *conversion) sortProperties(first ...string) {
	rank := func(p playbook.Pair) int { return slices.Index(append(slices.Clip(first), p.Key), p.Key) }
	slices.SortStableFunc(c.main.properties, func(a, b playbook.Pair) int { return rank(a) - rank(b) })
}

func convertDownload(c *conversion) {
	e := c.main
	if sum := c.text("sha256sum"); sum != "" {
		e.set("checksum", str("sha256:"+sum))
	}
	c.checkPath("path")
	c.takeUser()
	url, _, _ := strings.Cut(e.text("source"), "?")
	c.placeInFolder(url)
	kind, sum, _ := strings.Cut(c.guess(e.text("checksum")), ":")
	switch {
	case strings.Contains(sum, "://") || sum != "" && kind != "sha256" && kind != "sha512" && !playbook.IsTemplate(kind):
		c.decide("settle takes a checksum only as sha256:HEX or sha512:HEX: write that of the file")
	case e.get("checksum") != nil:
	case c.truth(false, "force"):
		c.decide("it downloads in each run: write the checksum of the file that is meant, or replace: false to download it once")
	default:
		e.set("replace", word("false"))
		c.remark("Without a checksum, settle downloads the file once. Ansible also took a newer one.")
	}
	c.sortProperties("path", "source")
}

var stripOption = model.Pattern(`^--strip(?:-components)?[= ](\d+)$`)

func convertArchive(c *conversion) {
	e, source := c.main, c.text("src")
	c.checkPath("extract_parent")
	c.takeUser()
	switch options := strings.Join(playbook.Texts(c.Argument("extra_opts")), " "); {
	case stripOption().MatchString(options):
		e.set("strip", word(stripOption().FindStringSubmatch(options)[1]))
	case options != "":
		c.decide("settle unpacks an archive itself, and of the options of tar it knows only --strip-components")
	}
	switch {
	case !c.truth(false, "remote_src") && c.truth(true, "copy"):
		c.decide("it unpacks an archive of the project: copy the archive with a file, and give an archive its path as a file:// URL")
	case strings.Contains(c.guess(source), "://"):
		e.set("url", str(source))
	case strings.HasPrefix(c.guess(source), "/"):
		e.set("url", str("file://"+source))
	default:
		c.decide("settle cannot tell whether its src is a URL: write url, with file:// before a path")
	}
	if e.get("creates") == nil {
		c.remark("Without creates, the first apply unpacks the archive once more. Later ones do so only for a new url or checksum.")
	}
	isDownload := func(s *step) bool {
		return s.has("file") && s.entries[0].text("path") == source && s.task.Loop().Key == ""
	}
	if at := slices.IndexFunc(c.draft.steps, isDownload); at >= 0 && e.get("creates") == nil {
		if sum := c.draft.steps[at].entries[0].get("checksum"); sum != nil {
			e.set("checksum", sum)
		} else {
			c.decide("settle would not unpack a new file at the same path: give the archive the url of the download, or the checksum of the file")
		}
	}
	c.sortProperties("url", "extract_parent")
}

func convertCheckout(c *conversion) {
	c.checkPath("path")
	if c.user != "" {
		c.main.set("user", str(c.user))
	}
	if c.main.text("force") == "true" {
		c.remark("settle drops local changes only when it moves to another commit. Ansible did so in each run.")
	}
	if c.user = ""; c.main.text("update") == "false" {
		c.remark("With update: false, settle still follows a change of ref. Ansible left an existing checkout alone.")
	}
}

// convertStat converts stat into a fact. Its values that change with the time are missing.
func convertStat(c *conversion) {
	name := playbook.TextOf(c.Keyword("register"))
	switch {
	case name == "":
		return
	case c.loop != nil:
		c.decide("a fact has no loop: give the resource that reads its results the guard onlyif or unless, such as test -e {{ item }}")
	}
	e := c.addFact(name)
	e.set("file", str(c.text("path", "dest", "name")))
	e.set("format", str("stat"))
	c.checkPath("file")
}

// addFact adds the fact for a register. If several tasks register one name, the later facts get a number.
func (c *conversion) addFact(name string) *entry {
	return c.addNamed(model.FactType, strings.ReplaceAll(c.claim(model.FactType, name), " ", "_"))
}
