package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// This file converts the Ansible modules get_url and unarchive.

func convertDownload(c *conversion) {
	e := c.main
	c.checkPath("path")
	c.takeUser()
	url, _, _ := strings.Cut(e.text("source"), "?")
	c.placeInFolder(url)
	kind, sum, _ := strings.Cut(c.guess(e.text("checksum")), ":")
	isKnown := kind == "sha256" || kind == "sha512" || ansiblecfg.IsTemplate(kind)
	switch {
	case strings.Contains(sum, "://"), sum != "" && !isKnown:
		c.decide("settle takes a checksum only as sha256:HEX or sha512:HEX: write that of the file")
	case e.get("checksum") == nil:
		c.decide("Ansible asks the server for a newer file in each run: write the checksum of the file that is meant, or replace: false to download it once")
	}
	c.sortProperties("path", "source")
}

var (
	stripOption = model.Pattern(`^--strip(?:-components)?[= ](\d+)$`)
	tarName     = model.Pattern(`^/.*\.(tar(\.\w+)?|tgz|tbz2?|txz)$`)
)

func convertArchive(c *conversion) {
	e := c.main
	c.checkPath("extract_parent")
	c.takeUser()
	switch options := strings.Join(playbook.Texts(c.Argument("extra_opts")), " "); {
	case stripOption().MatchString(options):
		e.set("strip", word(stripOption().FindStringSubmatch(options)[1]))
	case options != "":
		c.decide("settle unpacks an archive itself, and of the options of tar it knows only --strip-components")
	}
	source := c.text("src")
	switch guessed := c.guess(source); {
	case !c.truth(false, "remote_src") && c.truth(true, "copy"):
		c.decide("it unpacks an archive of the project: copy the archive with a file, and give an archive its path as a file:// URL")
	case tarName().MatchString(guessed) && c.Argument("owner", "group") == nil:
		c.convertToTar(source)
		return
	case strings.Contains(guessed, "://"):
		e.set("url", str(source))
	case strings.HasPrefix(guessed, "/"):
		e.set("url", str("file://"+source))
	default:
		c.decide("it is unknown whether its src is a URL: write url, with file:// before a path")
	}
	c.finishArchive(source)
}

// convertToTar converts the task to an `exec` that runs tar, which preserves the file owners in the archive.
func (c *conversion) convertToTar(source string) {
	archive := c.main
	c.main = nil
	c.entries = nil
	e := c.add("exec")
	arguments := quote(source) + " -C " + quote(archive.text("extract_parent"))
	if count := archive.text("strip"); count != "" {
		arguments += " --strip-components=" + count
	}
	e.set("command", str("tar -xf "+arguments))
	if creates := archive.get("creates"); creates != nil {
		e.set("creates", creates)
	}
	e.set("unless", str("tar --compare -f "+arguments))
	if c.user != "" {
		e.set("user", str(c.user))
	}
	c.addEnvironment(e)
}

// finishArchive handles the cases where settle's `archive` differs from Ansible: file owners, repeated unpacking, and a
// missing destination directory.
func (c *conversion) finishArchive(source string) {
	e := c.main
	hasOwners := e.get("owner") != nil && e.get("group") != nil
	switch {
	case !hasOwners && !strings.HasSuffix(c.guess(source), ".zip"):
		c.decide("Ansible keeps the owners in the archive, and settle does not: write an archive, with owner and group unless they are root")
	case e.get("creates") != nil:
	case len(c.Notify) > 0:
		c.decide("the first apply would unpack the archive once more, and notify its handler: write an archive with creates")
	default:
		c.remark("Without creates, the first apply unpacks the archive once more. Later ones do so only for a new url or checksum.")
		c.takeChecksum(source)
	}
	c.addRemark("An archive does not give the group and others the right to write, and sets no setuid or setgid. Ansible kept these bits.")
	c.sortProperties("url", "extract_parent")
	if dir := e.text("extract_parent"); !c.isDeclared(cmp.Or(strings.TrimSuffix(dir, "/"), "/")) {
		c.failIf("the directory is missing", "! -d "+quote(dir))
	}
	if e.get("strip") != nil && c.Argument("owner", "group") != nil {
		c.handOverDirectory()
	}
}

// handOverDirectory applies the task's owner and group to the destination directory, as Ansible does with
// --strip-components.
func (c *conversion) handOverDirectory() {
	e := c.prepareFolder(c.main.text("extract_parent"))
	if creates := c.main.text("creates"); creates != "" {
		e.set("unless", str("test -e "+quote(creates)))
	}
}

// takeChecksum copies the checksum from the earlier task that writes the archive file, so that a changed archive is
// unpacked again.
func (c *conversion) takeChecksum(source string) {
	isSource := func(e *entry) bool { return e.typ == "file" && e.text("path") == source }
	for _, s := range c.draft.steps {
		at := slices.IndexFunc(s.entries, isSource)
		if at < 0 || s.task.Loop().Key != "" {
			continue
		}
		if sum := s.entries[at].get("checksum"); sum != nil {
			c.main.set("checksum", sum)
		} else {
			c.decide("settle would not unpack a new file at the same path: give the archive the url of the download, or the checksum of the file")
		}
		return
	}
}
