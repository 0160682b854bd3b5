package file

import "github.com/settle-cm/settle/model"

// properties lists the properties of a file beside the common ones. The loader,
// the schema, explain and the README are made from this list.
var properties = []model.Property{
	{Name: "path", Kind: model.Line, Path: true, Default: "the name", Meaning: "the path; a relative path starts at the manifest's directory. A name that serves as the path must be absolute", Example: "/etc/motd"},
	{Name: "ensure", Kind: model.Choice, Choices: []string{"present", "absent", "directory", "link"}, Default: "present", Meaning: "the kind of file that must exist; absent removes it", Example: "directory"},
	{Name: "content", Kind: model.Text, Purpose: model.ForContent, Meaning: "the exact content; without content, source, template and jinja a missing file is created empty, and an existing file keeps its content", Example: "\"Welcome\\n\""},
	{Name: "template", Kind: model.Template, Purpose: model.ForContent, Path: true, Meaning: "a file that holds the content, with expressions ${…} as in content; relative to the manifest's directory",
		More: "The file is read when the manifest is loaded, and its text is part of a saved plan. $${ is the escape. All other bytes are kept, also those that are not UTF-8.", Example: "app.conf.in"},
	{Name: "jinja", Kind: model.Template, Purpose: model.ForJinja, Path: true, Meaning: "a Jinja template for the content, rendered as Ansible does; relative to the manifest's directory",
		More: "The template sees the variables by their names, and var, host, each and self. It is rendered when the manifest is loaded, and a saved plan binds the result. An undefined name is an error.", Example: "nginx.conf.j2"},
	{Name: "with", Kind: model.AnyValue, Purpose: model.ForValues, Meaning: "a map of more values for the template in jinja",
		More: "They win over variables and Ansible's names of facts. They may be null or decimal numbers, and may hold expressions. $${ is the escape.", Example: "{port: 8080, backends: [app1, app2]}"},
	{Name: "source", Kind: model.Line, Purpose: model.ForContent, Path: true, Meaning: "the file to copy, absolute or relative to the manifest's directory, or its https or http URL; with recurse, the directory",
		More: "A URL needs checksum, so that settle knows without network whether the file is as declared. With replace: false it needs none: settle downloads the file only when it is missing. The download is verified before it replaces the file. For headers or a password, and for archives, use the type archive.", Example: "files/httpd.conf"},
	{Name: "decrypt", Kind: model.Bool, Purpose: model.ForDecrypt, Default: "false", Meaning: "source is encrypted with age: write its clear text. Implies sensitive",
		More: "settle decrypts the file in memory before anything runs, with the keys for encrypted values. settle secret edit creates and changes it.", Example: "true"},
	{Name: "checksum", Kind: model.Line, Meaning: "checksum of the file at the URL in source: sha256:HEX, sha512:HEX, or a line of sha256sum or sha512sum", Example: "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"},
	{Name: "recurse", Kind: model.Bool, Default: "false", Meaning: "copy the directory that source names, with everything in it; other files in the destination stay", Example: "true"},
	{Name: "target", Kind: model.Line, Meaning: "where the link points, relative to the directory of the link or absolute", Example: "/opt/app-1.2"},
	{Name: "owner", Kind: model.Line, Default: "unchanged; new files: the user who runs settle", Meaning: "owner, by name or number",
		More: "As with chown, a new owner or group takes setuid and setgid away from a file, unless mode declares them. The plan shows it.", Example: "root"},
	{Name: "group", Kind: model.Line, Default: "unchanged; new files: as the system sets it", Meaning: "group, by name or number", Example: "www-data"},
	{Name: "recurse_owner", Kind: model.Bool, Default: "false", Meaning: "of a directory: give everything below it the owner and the group",
		More: "The plan counts the entries, and names the first few. No link is followed and no mount is entered. Declared entries are left to their resources, and a file with a hard link outside of the directory keeps its owner. As with chown, a file loses setuid and setgid. Use require to run it after a command or an archive that fills the directory.", Example: "true"},
	{Name: "mode", Kind: model.Line, Default: "unchanged; new files: the mode of source, else 0666 (directories 0777), both under the umask; 0600 when sensitive", Meaning: "permissions in octal, such as 0644; with recurse, directories also get the execute bits for everyone who may read", Example: "\"0644\""},
	{Name: "replace", Kind: model.Bool, Default: "true", Meaning: "false creates a missing file and never changes the content of an existing one", Example: "false"},
	{Name: "write", Kind: model.Choice, Choices: []string{"replace", "in_place"}, Default: "replace", Meaning: "replace writes a new file and renames it over the old one; in_place writes into the existing file. Use in_place for mount points, and for files whose directory or group is not yours. A crash during in_place can leave incomplete content. A link at the path is replaced by a file in both cases", Example: "in_place"},
	{Name: "parents", Kind: model.Bool, Default: "false", Meaning: "create missing parent directories", Example: "true"},
	{Name: "backup", Kind: model.Bool, Default: "false", Meaning: "keep the replaced or removed file in the backup of the run, for settle restore", Example: "true"},
	{Name: "validate", Kind: model.CommandLine, Meaning: "a command that must exit 0 before the new file replaces the old one; % or %s stands for the path of the new file, and %% for a percent sign", Example: "visudo -cf %"},
	{Name: "force", Kind: model.Bool, Default: "false", Meaning: "allow settle to replace or remove a directory with everything in it, or to replace a file by a directory", Example: "true"},
	{Name: "purge", Kind: model.Bool, Default: "false", Meaning: "of a directory: move the entries that no resource declares to the backup of the run; subdirectories only with force",
		More: "The plan names each entry. Entries of unselected resources, of other types and of other manifests of the state directory stay. No link is followed and no mount is entered. In /etc/sudoers.d, an undeclared file may hold your own grant.", Example: "true"},
	{Name: "provider", Kind: model.Choice, Choices: []string{"posix"}, Default: "posix", Meaning: "accepted for CCM manifests, without effect", Example: "posix"},
}
