package model

// Property is one property of a resource type, or one key of the manifest. The
// decoder, the schema, explain, the generated pages and completion are all
// made from it.
type Property struct {
	Name    string
	Kind    Kind
	Choices []string // for Choice
	Path    bool     // a relative path in it starts at the manifest's directory
	Secret  bool     // its values are never shown: the loader makes secrets of them
	Default string   // as written in a manifest, "" without a default
	Meaning string   // one sentence
	More    string   // more paragraphs, for explain
	Example string   // a YAML value, or several lines of it

	Purpose  Purpose
	Required bool   // the loader refuses a resource without it
	Preset   bool   // Default is a value and no description: the loader gives it to a resource without the property
	Suffix   string // for ForName: an ending that makes no other object of a name, such as .service

	// How the declarations of one object in several files or instances are merged.
	Demand  bool   // a declaration without the property asks for Default, and so conflicts with another value
	Neutral string // a value that asks for nothing, and so yields to any other
	Adds    bool   // its list only adds to what is there, so lists are joined
	ExactIf string // with Adds: a boolean property that makes the list of its own declaration the whole list
}

// Kind is the form of a property's value. The loader checks it before Decode.
type Kind int

// The kinds of values.
const (
	Text         Kind = iota // one scalar, as written
	Line                     // the same without one trailing newline; any other newline is an error (paths, names)
	Bool                     // true or false
	Int                      // a decimal integer
	Count                    // a decimal integer of at least 1
	Duration                 // a Go duration, also with d and w; 0 means no duration
	Choice                   // one of Choices
	Lines                    // a Line or a list of them
	PathList                 // a colon-separated Line or a list of Lines
	CommandLine              // a text, or a list: the exact words
	CommandLines             // a text or a list of texts, each a command
	Codes                    // an exit code or a list of them
	CodesOrTrue              // true, or a list of exit codes
	Environment              // a list of KEY=VALUE or a map
	Refs                     // a reference or a list of them; see CompleteRef
	TextMap                  // a map from text to text
	AnyValue                 // any YAML, which the type checks itself
	Entries                  // the resources of a manifest
	Includes                 // files that belong to the manifest, each with values of its own or without
	Settings                 // a map from types to properties
	Vars                     // the variables that a manifest declares
	Hierarchy                // the levels that may override variables, in order
	Overrides                // a map from levels to values of variables
	Template                 // the path of a file whose text, with its values, is a content
	Condition                // a text that is true or false of the machine
	Control                  // a map of if and unless, a Condition each
	Texts                    // a Text or a list of them
	AnyList                  // a list of any values
	AnyMap                   // a map of any values
)

var kindWords = [...]string{
	Text: "a text", Line: "one line of text", Bool: "true or false", Int: "an integer", Count: "an integer of at least 1",
	Duration: "a duration such as 90s, 5m or 1d", Choice: "one of a few words", Lines: "a line of text or a list of them",
	PathList: "directories: one text with colons or a list", CommandLine: "a command or the list of its words",
	CommandLines: "a command or a list of commands", Codes: "an exit code or a list of exit codes", CodesOrTrue: "true or a list of exit codes",
	Environment: "a list of KEY=VALUE or a map", Refs: "a reference (type#name) or a list of them",
	TextMap: "a map of texts", AnyValue: "any value",
	Entries: "a list of entries", Includes: "a file, or a list of files", Settings: "a map from types to properties", Vars: "a map of variables",
	Hierarchy: "a list of levels, or a map of order and merge", Overrides: "a map from levels to maps of variables",
	Template: "the path of a file", Condition: "a condition", Control: "a map with if, unless or both",
	Texts: "a text or a list of texts", AnyList: "a list", AnyMap: "a map",
}

// String describes a value of the kind in words.
func (k Kind) String() string { return kindWords[k] }

// Common lists the properties of every type, in the order of the reference.
var Common = []Property{
	{Name: "name", Kind: Line, Meaning: "the resource's name: unique within its type, used in references", Example: "reload"},
	{Name: "alias", Kind: Line, Meaning: "a second name for references. After a rename, set it to the old name to keep the owed refreshes",
		More: `References may use the name or the alias. Names and aliases are unique within their type.

After a rename, give the old name as alias. Refreshes owed to the old name, and the record of an unfinished attempt, then apply to the renamed resource.`,
		Example: "reload-httpd"},
	{Name: "for_each", Kind: AnyValue, Meaning: "a list or a map: one resource for each of its items, with ${each.key}, ${each.value} and ${each.stem}",
		More: `In a list the key is the item's number, from 0. In a map it is the item's key. The stem is the value without its last extension: src/main for src/main.c. Names must differ, so use one of these values in the name. References use the resulting names, or a * for all of them: file#site-*. When a when without each is false, the list need not exist. ${files("sites/*.conf")} lists the files of the project that match a pattern; write files(PATTERN, []) if there may be none. The directory has to exist, unless a file in it is listed in advance.

files() lists a path under generates in advance if it has an extension and no wildcard, and its command is enabled and stands above the loop. So a directory such as conf.d counts as a file until it exists. A command inside a role instance counts only for a loop in that instance. A command with on_request counts only if the items have on_request too, and they run it only if they require it by name.

A path under creates also needs the command's plain id in the loop's require, a command without onlyif, unless and refreshonly, and a pattern that does not end in *. Nothing is listed in advance if the loop's template or jinja depends on the item.`,
		Example: "[web1, web2]"},
	{Name: "description", Kind: Text, Meaning: "shown by plan, list and reports", Example: "restart the web server"},
	{Name: "tags", Kind: Lines, Meaning: "labels for --tags and --skip-tags",
		More:    `settle apply --tags web runs the resources with that tag and everything they depend on. A tag on an instance of a role applies to all its resources. --skip-tags leaves out the resources with a tag; resources that depend on them treat them as done.`,
		Example: "[web, deploy]"},
	{Name: "when", Kind: Condition, Meaning: "a condition over var, env and host that says which machines the resource is for",
		More: `When it is false, settle does not check the resource. The resource is unchanged and its reason says why, resources that require it run, and its subscribers are not refreshed. Refreshes that are owed to it stay owed, but what changes while the condition is false owes it nothing, also when the condition is true later: to postpone a refresh, use --skip-tags. Conditions are evaluated before anything runs. For anything that may change during a run, use onlyif and unless.

var.NAME is a variable, env.NAME an environment variable ("" when unset) and host.NAME a fact of the machine. With for_each there are also each.key, each.value and each.stem. Operators: == != < <= > >=, in, contains, startsWith, endsWith and matches (a regular expression), joined by and, or and not. version("1.10") > version("1.9") compares versions, and < between two texts is an error. A ? B : C chooses a value, and A ?? B is B when A is missing. An unknown name is an error.

Functions, here and in ${…}: len, string, int, float and version; for numbers abs, ceil, floor, round, min and max; for strings lower, upper, replace, split, trim, trimPrefix, trimSuffix, hasPrefix, hasSuffix, regexReplace, regexFind and regexEscape; for paths dirname and basename; for encodings toJSON, fromJSON, toBase64, fromBase64, urlencode and sha256; for lists join, concat, flatten, sort, uniq, first, last, all, any, none, one, count, filter, find and map; for maps get, keys and values.

version ignores a leading v, and understands epochs, as in 1:2.0. A pre-release such as 1.0~x or 1.0a1 sorts before 1.0, as do the suffixes alpha, beta, rc, pre, preview, dev and snapshot. Any other suffix is newer: 9.2p1 sorts after 9.2.

A variable whose value is an unquoted yes, no, on, off, True or FALSE is a boolean here. Comparing it with the quoted word, as in var.x == "no", also works. 2.5, 0644, 1.10, a date and a time are strings. A variable with type: string, and a computed string, always remain strings. type: bool accepts those words.`,
		Example: `host.family == "debian" and var.env != "test"`},
	{Name: "control", Kind: Control, Meaning: "the CCM equivalent of the property when, with conditions under the keys if and unless",
		More:    `if and unless are conditions like that of when. The resource is for the machine when the condition of if is true and that of unless is false.`,
		Example: "if: host.os == \"linux\"\nunless: env.CI == \"true\""},
	{Name: "require", Kind: Refs, Meaning: "run after these resources; skip this one when one of them failed",
		More: `A required resource that is unchanged, also because a guard kept it from running, counts as done. When one failed, or was skipped because of a failure, this resource is skipped, and the report names the failure that caused the skip.

Without require, resources run in the order of the file, and a failure stops only the later commands. The key fail_fast changes that.`,
		Example: "exec#unpack"},
	{Name: "subscribe", Kind: Refs, Meaning: "like require, and refresh this resource when one of them changes",
		More: `A refresh runs the command even when creates or a guard would have kept it from running. With on_refresh: check they decide, and so do the guards of a refreshonly command. The command runs once, however many publishers change.

A refresh is owed, and recorded in the journal, from the moment when the publisher begins. It therefore survives a failed run, Ctrl-C and a crash. The next run delivers it even when the publisher is unchanged then. settle owed lists owed refreshes.`,
		Example: "[exec#unpack, exec#configure]"},
	{Name: "before", Kind: Refs, Meaning: "run before these resources: the reverse of require",
		More:    `Use it when the other resource should not refer to this one. The dependencies of the other resource can still run first. So to clean before a whole build, write steps: [clean, build].`,
		Example: "exec#start"},
	{Name: "notify", Kind: Refs, Meaning: "refresh these resources after a change: the reverse of subscribe",
		More:    `Use it when the other resource should not refer to this one. See subscribe for the effect of a refresh.`,
		Example: "exec#reload"},
	{Name: "on_refresh", Kind: Choice, Choices: []string{"run", "check"}, Default: "run", Meaning: "run: a refresh runs the resource regardless of creates and guards; check: creates and guards decide after a refresh too, which is the default for a refreshonly command with a guard",
		More:    `It has an effect only on a resource that subscribes to another one or is notified. Such a resource must set on_refresh if it has onlyif or unless and is not refreshonly. With check, a creates or guard that decides against running also settles the refresh: it is no longer owed.`,
		Example: "check"},
	{Name: "timeout", Kind: Duration, Default: "0", Meaning: "limit for each attempt, from the start of its process; with 0 the command of an exec has no limit",
		More: `A number with a unit (ms, s, m, h, d for 24 hours, or w), or several of them, such as 1h30m. At the limit the whole process group gets TERM and, ten seconds later, KILL. The resource has then failed, regardless of its exit code.

Guards, validate and system programs such as useradd have the same limit, or five minutes with 0.`,
		Example: "5m"},
	{Name: "tries", Kind: Count, Default: "1", Meaning: "number of attempts before the resource counts as failed",
		More: `settle retries a failed attempt if it started a command or changed something, or if the failure may be temporary, as with a download.
It does not retry a command that could not start. creates and guards are not read again between attempts.`,
		Example: "3"},
	{Name: "try_sleep", Kind: Duration, Default: "1s", Meaning: "pause between attempts", Example: "10s"},
	{Name: "sensitive", Kind: Bool, Default: "false", Meaning: "show *** for its command, guards, stdin, environment and output everywhere. An exec must then set the property command",
		More:    `References and reports use the name, so it stays visible and command has to be given separately. When only one value is secret, list it under secrets at the top of the manifest: settle then redacts that value and shows the rest.`,
		Example: "true"},
	{Name: "keep", Kind: Bool, Default: "false", Meaning: "leave what the resource creates on the machine when the resource leaves the manifest, also with prune", Example: "true"},
	{Name: "own", Kind: Bool, Default: "false", Meaning: "let pruning remove the object also if settle has found it in place. On an instance it holds for all of its resources",
		More: `It takes effect with the next apply, and is no change. An apply without it gives the object back. It cannot stand in defaults, and keep wins over it.

An owned line or block is removed even if it has replaced another line. An owned user is removed with the group of the same name. An owned service is stopped, and with enable: true also disabled. A file that belongs to a package cannot be owned. A rollback never removes an object that existed before the run.`,
		Example: "true"},
	{Name: "undo", Kind: Bool, Default: "true", Meaning: "with false, its change is not undone with the run. On an instance it holds for all of its resources", Example: "false"},
	{Name: "ignore_failure", Kind: Bool, Default: "false", Meaning: "a failure is reported and ignored: dependents run, subscribers are not refreshed",
		More:    `The report shows the resource as failed and ignored, and the run can still end with exit code 0. Refreshes that are owed to the resource stay owed.`,
		Example: "true"},
}
