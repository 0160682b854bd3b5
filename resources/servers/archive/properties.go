package archive

import "github.com/settle-cm/settle/model"

const more = `To install another version, change url and checksum. To go back, restore the old ones. Both have to change: a new url with the old checksum is downloaded once, and fails unless it is a mirror. The command sha256sum prints the checksum of a file.

Unpacked files are not compared. The archive is unpacked again when an entry at the top of its tree is gone, when a path of creates is missing, and with --refresh.

Keep the version out of the name of the resource: settle remembers the unpacked version by that name. With purge, the files of the other version go, and the whole directory changes in one step. A service that runs from it restarts after a change if it has subscribe: archive#NAME.`

const example = `- app:
    url: https://example.org/app-1.2.tar.gz
    checksum: sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad
    extract_parent: /opt/app
    strip: 1       # app-1.2/bin/app becomes /opt/app/bin/app
    purge: true    # files of another version go`

var properties = []model.Property{
	{
		Name: "url", Kind: model.Line, Meaning: "URL of the archive: https, http or file; required unless ensure is absent",
		More: `At most 10 redirects are followed, never from https to http. The proxies of http_proxy, https_proxy and no_proxy are used. A transfer ends when no byte arrives for a minute. With tries, the next attempt waits as long as Retry-After asks, up to five minutes. A user and a password in the URL are refused: set username and password.

If Retry-After asks for more, the attempts before that time fail without a request. settle trusts the certificate authorities of the machine, including any that the same run has installed.

A changed query counts as a new URL, unless only a secret or token in it has changed, or it has a signature. A plan says "may run" for a new URL, because only the download can tell. A file whose source is a URL follows the same rules.`,
		Example: "https://example.org/app-1.2.tar.gz",
	},
	{
		Name: "path", Kind: model.Line, Path: true, Default: "the name if it is an absolute path; otherwise the archive is not kept", Meaning: "the file in which the archive itself is kept",
		Example: "/opt/downloads/app-1.2.tar.gz",
	},
	{
		Name: "checksum", Kind: model.Line, Meaning: "checksum of the archive: sha256:HEX, sha512:HEX, or a line of sha256sum or sha512sum",
		More: `settle verifies the download before it changes anything. When the checksum in the manifest changes, settle downloads and unpacks the archive again, also an older version. Without state, creates decides: settle assumes that existing paths come from this archive, and the reason says so.

Without a checksum, settle downloads the archive again if url changes, or if a file resource gives a file:// URL new content. If the content is the same as before, nothing changes. A download that begins like a web page, as a sign-in page does, fails unless url or path ends in .html or .htm. Such a file at path is downloaded again.`,
		Example: "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
	},
	{
		Name: "extract_parent", Kind: model.Line, Path: true, Meaning: "the directory to unpack into, created if it is missing; without this property the archive is only downloaded",
		More: `The archive is unpacked into a directory beside it, and moved to its place when that is complete: file by file, or with purge as a whole. Formats: zip (also jar and war; not encrypted, and without Deflate64), and tar with gzip, bzip2, xz, zstd or no compression; the content tells which. A compressed file that is not an archive becomes one file with mode 0644, named after url or path without the suffix; a file resource with mode makes it executable. Entries of a zip without Unix modes get 0644 and 0755, and names from Windows get forward slashes and UTF-8. A link to a directory within extract_parent is written through, unless purge is set.

An absolute name loses its first slash, as with tar. A name with .., a name through a link of the archive, a link that leads out of extract_parent, a device or a pipe is an error, and nothing is changed. Owners of the archive are ignored; setuid, setgid and sticky are dropped with a warning; group and others cannot write. At most a million entries and 10 GiB are unpacked.`,
		Example: "/opt/app",
	},
	{Name: "strip", Kind: model.Int, Default: "0", Meaning: "how many leading directories to remove from each name in the archive", Example: "1"},
	{
		Name: "purge", Kind: model.Bool, Default: "false", Meaning: "remove everything from extract_parent that is not in the archive",
		More: `Use it only for a directory that belongs to the archive alone. A plan lists what is in it. A file that settle has not unpacked goes to the backup of the run first. A run without state has no backup, so it fails instead of removing a file, unless backup is false.

The old tree is exchanged for the new one in one step, so no reader finds half of it. Only a directory of a container's image changes file by file: it cannot be exchanged. The directory cannot be a mount point, and no other resource can declare anything below it.`,
		Example: "true",
	},
	{Name: "creates", Kind: model.Lines, Path: true, Meaning: "paths that unpacking creates; the archive is unpacked if one of them is missing", More: "With creates, other missing entries do not count.", Example: "/opt/app/bin/app"},
	{Name: "cleanup", Kind: model.Bool, Default: "false", Meaning: "remove the archive after unpacking; needs extract_parent and creates", Example: "true"},
	{
		Name: "backup", Kind: model.Bool, Default: "only a file that settle has not written", Meaning: "keep the replaced or removed files in the backup of the run, as file does",
		More:    "A file in extract_parent counts as settle's if it has the size and the modification time that the last unpacking gave it. A file that keeps its content is never copied.",
		Example: "false",
	},
	{Name: "owner", Kind: model.Line, Default: "the user who runs settle", Meaning: "user that owns the archive and everything that is unpacked, by name or number; an existing directory keeps its owner, unless purge is set", Example: "app"},
	{Name: "group", Kind: model.Line, Default: "as the system sets it", Meaning: "group of the archive and everything that is unpacked, by name or number; an existing directory keeps its group, unless purge is set", Example: "app"},
	{
		Name: "headers", Kind: model.TextMap, Secret: true, Meaning: "headers of the request, sent to the host of url only; their values are never shown",
		Example: `{Authorization: "Bearer ${env.TOKEN}"}`,
	},
	{Name: "username", Kind: model.Line, Meaning: "user for basic authentication, sent to the host of url only", Example: "deploy"},
	{Name: "password", Kind: model.Line, Secret: true, Meaning: "password for basic authentication; never shown", Example: "${env.PASSWORD}"},
	{Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent"}, Default: "present", Meaning: "absent removes the archive at path; unpacked files stay", Example: "absent"},
	{Name: "provider", Kind: model.Choice, Choices: []string{"http"}, Default: "http", Meaning: "accepted for CCM manifests, without effect", Example: "http"},
}
