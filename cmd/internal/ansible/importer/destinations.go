package importer

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// This file determines whether the destination of a copy is a directory.

// systemFolders returns directories that every machine has.
func systemFolders() []string {
	return strings.Fields(`/ /etc /opt /srv /var /home /root /tmp /run /mnt /usr/bin /usr/sbin /usr/local /usr/local/bin /usr/local/sbin /usr/local/etc
		/usr/local/src /usr/share /usr/src /var/lib /var/log /var/tmp /var/cache /etc/default /etc/systemd/system /lib/systemd/system
		/etc/cron.daily /etc/cron.hourly /etc/cron.weekly /etc/cron.monthly`)
}

// isFolder reports whether the playbook alone shows that the path is a directory.
func (c *conversion) isFolder(text string) bool {
	guessed := c.guess(text)
	return c.folders[text] || strings.HasSuffix(guessed, "/") || strings.HasSuffix(guessed, ".d") || slices.Contains(systemFolders(), guessed)
}

// isFolderInSite is like isFolder, but also compares the likely values of variables and the items of literal loops. Use it
// only to ask for a manual decision, because a host may have other values.
func (c *conversion) isFolderInSite(text string) bool {
	return c.isFolder(text) || c.likelyFolders[path.Clean(c.guess(text))]
}

// noteLikelyFolders records the directories that contain the path of t, and the path itself if isFolder is true.
func (p *Project) noteLikelyFolders(t *playbook.Task, isFolder bool) {
	for _, text := range expandItems(t, playbook.TextOf(t.Argument("path", "dest"))) {
		dir := p.guess(text)
		if !isFolder {
			dir = path.Dir(dir) // keeps the whole path if it ends in a slash
		}
		for dir = path.Clean(dir); dir != "." && dir != "/"; dir = path.Dir(dir) {
			p.likelyFolders[dir] = p.likelyFolders[dir] || !slices.Contains(listNamesInText(dir), nameItem(t))
		}
	}
}

// holdsFiles matches directories that usually contain only files.
var holdsFiles = model.Pattern(`(\.d|bin|/sites-available|/sites-enabled|^/etc/default)/$`)

// mayBeFolder reports whether dest must be tested on the host for being a directory. dest is assumed to be a file if its
// name contains a dot or Jinja, is part of the source's name, or its parent matches holdsFiles.
func (c *conversion) mayBeFolder(dest, source string) bool {
	parent, name := path.Split(c.guess(dest))
	if strings.ContainsAny(name, ".{}") || strings.Contains(path.Base(c.guess(source)), name) {
		return false
	}
	return !holdsFiles().MatchString(parent)
}

// placeInFolder appends the source's base name to a destination that is a directory, as Ansible does.
func (c *conversion) placeInFolder(source string) {
	dest := c.main.text("path")
	isFolder := c.isFolder(dest)
	if !isFolder && !c.mayBeFolder(dest, source) {
		return
	}
	name := source[strings.LastIndexByte(source, '/')+1:]
	if code, ok := toExpression(str(source)); ansiblecfg.IsTemplate(name) || strings.Contains(name, "}}") {
		if !ok {
			c.decide("its dest is a directory: add the name of the file to the path")
		}
		if m := output().FindAllStringSubmatchIndex(name, -1); len(m) == 1 && m[0][0] == 0 {
			name = "{{ " + enclose(name[m[0][2]:m[0][3]]) + " | basename }}" + name[m[0][1]:]
		} else {
			name = "{{ " + code + " | basename }}"
		}
	}
	if !isFolder && !c.variesByItem(source) {
		c.askForFolder(dest, name)
		return
	}
	dir := strings.TrimSuffix(dest, "/")
	c.main.set("path", str(dir+"/"+name))
	if strings.HasSuffix(c.guess(dest), "/") && c.Module != "get_url" {
		c.addFolder(cmp.Or(dir, "/"))
	}
}

// addFolder creates the directory for a `dest` that ends in a slash. Ansible gives new directories the file's owner and
// group.
func (c *conversion) addFolder(dir string) {
	switch {
	case c.isDeclared(dir):
	case c.main.isRoots():
		c.main.set("parents", word("true"))
	default:
		e := c.prepareFolder(dir)
		e.set("same_parents", word("true"))
		e.set("unless", str("test -d "+quoteComputed(dir)))
	}
}

// askForFolder adds a `fact` that tests on the host whether dest is a directory, and appends name to the path if so.
func (c *conversion) askForFolder(dest, name string) {
	if c.loop != nil {
		c.decide("its dest may be a directory, and a fact cannot ask that in a loop: write the path of the file")
	}
	fact := c.prepare(model.FactType, "")
	fact.name = strings.ReplaceAll(c.claim(model.FactType, "dest_is_directory"), " ", "_")
	fact.set("command", str("test -d "+quote(dest)))
	fact.set("format", str("result"))
	c.main.set("path", str(dest+"{% if "+fact.name+".rc == 0 %}/"+name+"{% endif %}"))
}

// variesByItem reports whether a loop copies several sources to one destination, which must then be a directory.
func (c *conversion) variesByItem(source string) bool {
	readsItem := func(text string) bool { return slices.Contains(listNamesInText(text), c.loopVariable()) }
	return readsItem(source) && !readsItem(c.main.text("path"))
}
