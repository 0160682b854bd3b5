//go:build unix

package file_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestDecodeReportsEveryProblem(t *testing.T) {
	sum := strings.Repeat("ab", 32)
	for properties, want := range map[string][]string{
		`{mode: "0644", owner: root, group: "0", content: ""}`: nil,
		`{mode: "644"}`:                           nil,
		`{ensure: link, target: x}`:               nil,
		`{ensure: absent, force: true}`:           nil,
		`{source: x, recurse: true}`:              nil,
		`{content: x, recurse: false}`:            nil,
		`{validate: "visudo -cf %"}`:              nil,
		`{validate: [check, "--file=%"]}`:         nil,
		`{provider: posix}`:                       nil,
		`{mode: 644}`:                             {`mode: mode 644 is a number to YAML; quote it: "0644"`},
		`{mode: "u=rw,g=r,o="}`:                   nil,
		`{mode: u+}`:                              {`mode: "u+" is not a mode; write it as for chmod, such as u+x or "u=rwX,g=rX,o=", or in octal, such as "0644"`},
		`{mode: "g=u,u+x"}`:                       {`mode: "g=u,u+x" would change a mode again in the next run; put X, and a copy such as g=u, after the clauses that change the bits which they read`},
		`{mode: -rwxr-xr-x}`:                      {`mode: symbolic mode "-rwxr-xr-x"; write the whole mode in octal, as "0644", or "0755" for what may be executed`},
		`{mode: u+x, recurse_mode: true}`:         {`recurse_mode: recurse_mode is for directories; set ensure: directory`},
		`{ensure: directory, recurse_mode: true}`: {`recurse_mode: there is no mode to give; set mode, such as "u=rwX,g=rX,o="`},
		`{mode: "rwxr-x---"}`:                     {`mode: symbolic mode "rwxr-x---"; write "0750"`},
		`{mode: "0888"}`:                          {`mode: "0888" is not a mode; write three or four octal digits in quotes, as "0644"`},
		`{mode: "0o644"}`:                         {`mode: "0o644" is not a mode; write three or four octal digits in quotes, as "0644"`},
		`{mode: "44"}`:                            {`mode: "44" is not a mode; write three or four octal digits in quotes, as "0644"`},
		`{owner: "root:adm"}`:                     {`owner: owner takes no group; write owner: root and group: adm`},
		`{owner: "root:"}`:                        {`owner: owner takes no group; write owner: root`},
		`{path: ~/x}`:                             {`path: ~ is not expanded here; write ${env.HOME} for the home of the user who runs settle`},
		`{path: /}`:                               {`path: / is not for a resource to change`},
		`{source: https://example.com/x}`:         {`source: without a checksum only a download would tell whether the file is as declared; set checksum, or replace: false to download it only when it is missing`},
		`{source: https://example.com/x, checksum: "` + sum + `"}`:                  nil,
		`{source: https://example.com/x, replace: false}`:                           nil,
		`{source: https://example.com/x, checksum: "12"}`:                           {`checksum: sha256 has 64 hexadecimal digits, not 2; copy the whole sum`},
		`{source: https://example.com/x, checksum: "` + sum + `", recurse: true}`:   {`source: recurse copies a directory, and a URL is one file; download an archive of it with the type archive`},
		`{source: https://example.com/x, checksum: "` + sum + `", write: in_place}`: {`source: write: in_place would write the file before the download is verified; download it to another path, and copy it from there`},
		`{source: "https://u:p@example.com/x", checksum: "` + sum + `"}`:            {`source: a user and a password in a URL are shown by every program; use the type archive, which has username and password`},
		`{source: "ftp://example.com/x", checksum: "` + sum + `"}`:                  {`source: the scheme "ftp" is not supported; write https://, http:// or file:///`},
		`{source: "file:///x"}`:                     {`source: a file of this machine needs no URL; write /x`},
		`{source: x, checksum: "` + sum + `"}`:      {`checksum: checksum is for a file that is downloaded; set source to its URL`},
		`{ensure: absent, checksum: "` + sum + `"}`: {`checksum: checksum means nothing with ensure: absent`},
		`{content: a, source: b}`:                   {`source: source is given beside content; drop one of them`},
		`{ensure: link}`:                            {`target: a link needs a target`},
		`{target: x}`:                               {`target: target is for links; set ensure: link`},
		`{ensure: absent, content: x}`:              {`content: content means nothing with ensure: absent`},
		`{ensure: directory, validate: x%}`:         {`validate: validate means nothing with ensure: directory`},
		`{ensure: directory, source: x}`:            {`source: a directory is copied only as a whole; set recurse: true`},
		`{recurse: true}`:                           {`recurse: recurse copies a directory, and none is given; set source to a path without a fact of your own, or write recurse_owner or recurse_mode for everything below it`},
		`{source: /, recurse: true}`:                {`source: the copy would be part of what it copies`},
		`{source: x, recurse: true, validate: x %}`: {`validate: validate is for one file, and recurse for many`},
		`{validate: "true"}`:                        {`validate: nothing in it names the new file; write % where the file's path belongs`},
		`{validate: "test % | cat"}`:                {`validate: "|" would be an argument: no shell reads this command; put it into a script, or write it as a list of words with a shell in front: [/bin/sh, -c, …]`},
		`{validate: "date +%%F"}`:                   {`validate: nothing in it names the new file; write % where the file's path belongs`},
		`{validate: []}`:                            {`validate: command is empty`},
	} {
		_, problems := load("/dir", "- file:\n    - /etc/motd: "+properties+"\n")
		var got []string
		for _, p := range problems {
			p.Pos = model.Pos{}
			got = append(got, strings.TrimPrefix(p.String(), "file#/etc/motd: "))
		}
		slices.Sort(got)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", properties, diff)
		}
	}
}

func TestNameHasToBeAnAbsolutePath(t *testing.T) {
	_, problems := load("/dir", "- file:\n    - motd: {content: x}\n    - issue: {path: etc/issue}\n")
	want := `m.yaml:2:7: file#motd: the name "motd" is not an absolute path; set path, which may be relative to the manifest's directory`
	if got := problems.Error(); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestTwoResourcesMayNotDeclareOnePath(t *testing.T) {
	_, problems := load("/dir", "- file:\n    - /dir/etc/motd: {content: x}\n    - motd: {path: etc/../etc/motd}\n")
	want := `m.yaml:3:20: file#motd: path: /dir/etc/motd is already declared by file#/dir/etc/motd at m.yaml:2; declare all of it in one place`
	if got := problems.Error(); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

// What defaults give is for the files that it fits, and means nothing to others.
func TestDefaultsApplyOnlyWhereTheyFit(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "gone"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	const yaml = `
defaults: {file: {mode: "0750", content: x, validate: test -s %, backup: true, target: file, replace: true}}
resources:
  - file:
      - f: {path: file}
      - d: {path: dir, ensure: directory}
      - gone: {path: gone, ensure: absent}
      - l: {path: link, ensure: link}
`
	for _, want := range []model.Status{model.Changed, model.Stable} {
		for _, o := range walk(t, dir, yaml, engine.Apply) {
			if o.Status != want {
				t.Errorf("%s; want %s", shown(&o, dir), want)
			}
		}
	}
	for name, want := range map[string]string{"file": "0750 x", "dir": "0750/", "gone": "", "link": "→ file"} {
		if got := standing(t, filepath.Join(dir, name)); got != want {
			t.Errorf("%s: %q; want %q", name, got, want)
		}
	}
}
