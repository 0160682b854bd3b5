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

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// This file converts the Ansible modules that manage whole files.

// checkPath marks the task for a manual decision if the path is not absolute. Ansible resolves such paths against the login
// user's home.
func (c *conversion) checkPath(property string) {
	text := c.guess(c.main.text(property))
	if !strings.HasPrefix(text, "/") && !strings.HasPrefix(text, "{") && (text != "" || c.main.get(property) == nil) {
		c.decide("its " + property + " is missing, relative or begins with ~: write the absolute path")
	}
}

// takeUser discards `become_user` if it has no effect: the task sets both owner and group, or removes the file.
func (c *conversion) takeUser() {
	if c.main.get("owner") != nil && c.main.get("group") != nil || c.main.text("ensure") == "absent" {
		c.user = ""
	}
}

func convertFile(c *conversion) {
	e, state, recurses := c.main, c.text("state"), c.truth(false, "recurse")
	c.checkPath("path")
	c.takeUser()
	keepsTimes := c.Argument("modification_time") != nil && c.Argument("access_time") != nil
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
	case !c.truth(true, "follow"):
		c.decide("with follow: false it changes a link itself, and settle changes its target: write a file, with ensure: link if a link is meant")
	case state == "file":
		c.failIf("the file is missing", "! -f "+quote(e.text("path")))
	case state == "" && c.isDeclared(e.text("path")):
	case state == "":
		c.failIf("the path is missing", "! -e "+quote(e.text("path")))
	case keepsTimes:
	case len(c.Notify) > 0:
		c.decide("it touches the file in each run, and so notifies its handler: write a command that always runs")
	default:
		c.remark("settle creates the file, and leaves its times alone.")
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
	if recurses {
		c.convertRecursion()
	}
}

// closesFolders matches a mode that grants read but not execute permission, so directories cannot be entered.
var closesFolders = model.Pattern(`^[0-7]*[46][0-7]{0,2}$|[=+]w?rw?(,|$)`)

func (c *conversion) convertRecursion() {
	e := c.main
	if cmp.Or(e.get("owner"), e.get("group")) != nil {
		e.set("recurse_owner", word("true"))
	}
	if e.get("mode") != nil {
		e.set("recurse_mode", word("true"))
	}
	switch {
	case cmp.Or(e.get("recurse_owner"), e.get("recurse_mode")) == nil:
	case closesFolders().MatchString(c.guess(e.text("mode"))):
		c.decide("its mode takes from directories the right to enter them, and settle keeps that right: write a directory with recurse_mode, and a mode such as u=rwX,go=rX")
	case c.truth(true, "follow"):
		c.decide("Ansible follows the links in the directory, and also changes their targets outside of it. If that is not needed, " +
			"write a directory with recurse_owner or recurse_mode, or give the task follow: false and import again")
	}
}

// convertLink converts `state: link`. Ansible applies owner, group and mode to the symlink's target, unless `follow` is
// false.
func (c *conversion) convertLink() {
	e := c.main
	link := quote(e.text("path"))
	target := c.locateTarget()
	isForced := c.truth(false, "force")
	if c.Argument("owner", "group", "mode") != nil && c.truth(true, "follow") {
		c.addAttributes(target, isForced)
		e.unset("owner")
		e.unset("group")
	}
	e.unset("mode")
	switch isInTheWay := "-e " + link + " -a ! -L " + link; {
	case isForced:
		removal := c.prepare("exec", "remove an empty directory")
		removal.set("command", str("rmdir "+link))
		removal.set("onlyif", str("test -d "+link+" -a ! -L "+link))
	case c.isDeclared(target):
		c.failIf("a file is in the way", isInTheWay)
	default:
		c.failIf("the target is missing, or a file is in the way", "! -e "+quote(target)+" -o "+isInTheWay)
	}
}

// locateTarget returns the symlink's target, resolving a relative target against the symlink's directory.
func (c *conversion) locateTarget() string {
	target := c.main.text("target")
	parent := parentOf(c.main.text("path"))
	switch guessed := c.guess(target); {
	case strings.HasPrefix(guessed, "/"), rolePath().MatchString(guessed), c.isDeclared(target):
		return target
	case strings.HasPrefix(guessed, "~"):
		c.decide("its src begins with ~: write the absolute path")
	case !strings.HasPrefix(guessed, "{"):
		return parent + "/" + target
	}
	code, ok := toExpression(list(str(parent), str(target)))
	if !ok {
		c.decide("it is unknown whether its src is relative: write a file with ensure: link")
	}
	return "{{ " + code + " | path_join }}"
}

var rolePath = model.Pattern(`^\{\{\s*(role_path|playbook_dir)\s*\}\}/`)

// findSource returns the local files that the task's `src` may refer to, and the source path for the generated resource.
func (c *conversion) findSource(subdir string) (paths []string, source string) {
	source = c.text("src")
	paths, source = c.locateSource(subdir, source, toGlob(source) != source)
	if paths == nil && !ansiblecfg.IsTemplate(source) {
		c.decide("the project has no file " + source + ", and a host gets only the files of the project: add it, or correct the path")
	}
	return paths, source
}

// toGlob turns a `src` into a pattern that matches each value of its Jinja.
func toGlob(source string) string {
	return output().ReplaceAllString(rolePath().ReplaceAllString(source, ""), "*")
}

// locateSource searches for source as Ansible does. It returns the matching files, and the source path for the generated
// resource.
func (c *conversion) locateSource(subdir, source string, isPattern bool) ([]string, string) {
	dirs := []string{c.draft.Dir, filepath.Join(c.draft.Dir, "tasks"), filepath.Dir(c.Pos.File), c.site.Dir}
	for _, play := range c.draft.plays {
		if play != nil {
			dirs = append(dirs, play.Dir)
		}
	}
	name := toGlob(source)
	for at, dir := range dirs {
		for _, place := range []string{filepath.Join(dir, subdir, name), filepath.Join(dir, name)} {
			if _, err := os.Stat(place); err == nil && !filepath.IsAbs(name) {
				if at > 0 && dir != c.site.Dir || strings.Contains(name, "..") || strings.Contains(source, "playbook_dir") {
					source = relate(c.draft.Dir, place) + choose(strings.HasSuffix(name, "/"), "/", "")
				}
				return []string{place}, source
			}
			if found, _ := filepath.Glob(place); len(found) > 0 && isPattern && filepath.Dir(place) != filepath.Clean(dir) { // a malformed glob matches nothing
				return found, source
			}
		}
	}
	return nil, source
}

// narrowSources returns the files that the items of a literal loop select as `src`. If an item selects no file, it returns
// all, the result of findSource, so that no secret is missed.
func (c *conversion) narrowSources(subdir string, all []string) (paths []string) {
	for _, source := range expandItems(c.Task, c.text("src")) {
		found, _ := c.locateSource(subdir, source, true)
		if found == nil {
			return all
		}
		paths = append(paths, found...)
	}
	return slices.Compact(slices.Sorted(slices.Values(paths)))
}

func convertTemplate(c *conversion) {
	paths, source := c.findSource("templates")
	c.main.set("jinja", str(source))
	c.templates = c.narrowSources("templates", paths)
	c.checkPath("path")
	c.takeUser()
	c.placeInFolder(c.text("src"))
	c.sortProperties("path", "jinja")
	c.spareExisting()
}

// spareExisting converts `force: false`, with which Ansible also keeps the owner and mode of an existing file.
func (c *conversion) spareExisting() {
	e := c.main
	if e.get("replace") == nil || c.Argument("owner", "group", "mode", "setype") == nil || c.truth(true, "force") {
		return
	}
	e.unset("replace")
	e.set("unless", str("test -e "+quoteComputed(e.text("path"))))
}

func convertCopy(c *conversion) {
	e, source := c.main, c.text("src")
	c.checkPath("path")
	c.takeUser()
	switch content := e.get("content"); {
	case content != nil && content.Kind != yaml.ScalarNode:
		c.decide("its content is a list or a map: write it with to_json")
	case content != nil:
	case c.truth(false, "remote_src"):
		e.set("source", str(source))
		c.placeInFolder(source)
		c.checkRemoteSource(source)
		c.addNewCopy()
	default:
		c.copyFromProject()
	}
	c.sortProperties("path", "source", "content")
	c.spareExisting()
}

// checkRemoteSource marks a copy with `remote_src` for a manual decision if its source is relative or a directory.
func (c *conversion) checkRemoteSource(source string) {
	switch {
	case !strings.HasPrefix(c.guess(source), "/") && !ansiblecfg.IsTemplate(source):
		c.decide("it copies a relative path on the host: write source with an absolute path, and recurse for a directory")
	case slices.ContainsFunc(expandItems(c.Task, source), c.isFolderInSite):
		c.decide("it copies a directory on the host: write a file with source and recurse, and add the directory's name to path unless src ends in a slash; " +
			"settle gives each copy the mode of its source, and Ansible may not have, so look at the plan")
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
	c.readSources(listBelow(c.narrowSources("files", paths)))
}

// readSources inspects the files to copy, and handles vaults, private keys and unusual modes.
func (c *conversion) readSources(files []string) {
	e, vaults, hasOwnMode := c.main, 0, false
	secret := "" // one of the files that are secret
	for _, file := range files {
		if data, _ := bounded.ReadStart(file, bounded.Text); outside.IsVault(data) { // the test load reports read errors
			vaults++
			secret = file
		} else if bounded.Contains(file, "PRIVATE KEY-----") {
			e.set("sensitive", word("true"))
			secret = file
		}
		info, err := os.Stat(file)
		hasOwnMode = hasOwnMode || err == nil && info.Mode()&0o144 != 0o044
	}
	if vaults > 0 {
		e.set("decrypt", word("true"))
	}
	switch {
	case vaults > 0 && vaults < len(files):
		c.decide("some of its files are encrypted: write one resource with decrypt: true for these, and one for the others")
	case e.get("mode") != nil:
	case secret != "":
		c.decide("it has no mode, and may copy the secret " + secret + ". Ansible lets everybody read a new copy, and settle only its owner: write the mode")
	case hasOwnMode && e.get("recurse") != nil:
		c.decide("some of its files are executable or private. Ansible gives a new copy the mode 0644, and settle that of its source: write the mode of these files")
	case hasOwnMode:
		c.addNewCopy()
	}
}

// addNewCopy adds a resource that creates a missing file with mode 0644, as Ansible does. settle would copy the source's
// mode.
func (c *conversion) addNewCopy() {
	e := c.main
	if e.get("mode") != nil {
		return
	}
	c.sortProperties("path", "source")
	first := c.addBefore("file", "create it")
	first.properties = slices.Clone(e.properties)
	first.set("mode", str("0644"))
	first.set("unless", str("test -e "+quoteComputed(e.text("path"))))
}

// listBelow lists the files in paths recursively.
func listBelow(paths []string) (files []string) {
	for _, top := range paths {
		_ = filepath.WalkDir(top, func(file string, d fs.DirEntry, _ error) error { // the test load reports read errors
			if d != nil && !d.IsDir() {
				files = append(files, file)
			}
			return nil
		})
	}
	return files
}

// copyTree converts a directory copy. If `src` has no trailing slash, the directory itself is copied into `dest`.
func (c *conversion) copyTree(source string) {
	e := c.main
	dest := cmp.Or(strings.TrimSuffix(e.text("path"), "/"), "/")
	if !strings.HasSuffix(source, "/") {
		dest = strings.TrimSuffix(dest, "/") + "/" + path.Base(source)
	}
	e.set("path", str(dest))
	e.set("recurse", word("true"))
	e.set("parents", word("true"))
	if !e.isRoots() || e.get("mode") != nil || dest == "/" {
		c.decide("it copies a directory with an owner or a mode, which Ansible gives only to some of its entries: write a file with source and recurse, and look at its plan")
	}
}

// isRoots reports whether e's owner and group are root or unset.
func (e *entry) isRoots() bool {
	return cmp.Or(e.text("owner"), "root") == "root" && cmp.Or(e.text("group"), "root") == "root"
}

// sortProperties moves the named properties to the front.
func (c *conversion) sortProperties(first ...string) {
	rank := func(p playbook.Pair) int { return slices.Index(append(slices.Clip(first), p.Key), p.Key) }
	slices.SortStableFunc(c.main.properties, func(a, b playbook.Pair) int { return rank(a) - rank(b) })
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

// convertStat converts a `stat` task to a `fact`, which omits the time-dependent fields.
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

// addFact adds the `fact` for a registered variable. If several tasks register the same name, later facts get a numeric
// suffix.
func (c *conversion) addFact(name string) *entry {
	return c.addNamed(model.FactType, strings.ReplaceAll(c.claim(model.FactType, name), " ", "_"))
}
