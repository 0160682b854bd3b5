package site

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// listing divides a directory into sent and withheld files. Names are relative to the manifest's directory, and may begin
// with ../.
type listing struct {
	entries []bundle.Entry
	held    map[string]Fate // withheld paths; their children are not listed

	isInGit func(name string, isDir bool) bool // true unless git ignores name; nil if the manifest names the directory
}

// scanner builds one listing.
type scanner struct {
	*Site
	listing
	top      string // the directory being scanned
	real     string // path of top, with symlinks resolved
	isNamed  bool   // the manifest references top, and so all its contents
	hasGit   bool   // git has listed the ignored files of top
	patterns bundle.Patterns
	hidden   *hiddenFiles
	values   []string // variable files of the withheld inventories
}

func (s *Site) scan(ctx context.Context, top string, isNamed bool) (*listing, error) {
	c := &scanner{Site: s, held: map[string]Fate{}, top: top, isNamed: isNamed}
	root, err := os.OpenRoot(s.path(top))
	if err != nil {
		return nil, model.WithoutPath(err)
	}
	defer root.Close()
	if c.real, err = filepath.EvalSymlinks(s.path(top)); err != nil {
		return nil, err
	}
	if c.patterns, err = bundle.ReadPatterns(root, bundle.IgnoreFile); err != nil {
		return nil, err
	}
	if s.common == nil { // the first scan is of the manifest's directory
		s.patterns = c.patterns
	}
	if !isNamed {
		c.isInGit, c.hasGit = askGit(ctx, root)
		c.hidden = newHiddenFiles(ctx, root.Name())
	}
	err = fs.WalkDir(root.FS(), ".", func(below string, d fs.DirEntry, err error) error { return c.visit(ctx, below, d, err) })
	c.keepValues()
	return &c.listing, err
}

// keepValues withholds the variable files of withheld inventories. It runs after the walk, which may visit those files
// before their inventory.
func (c *scanner) keepValues() {
	c.entries = slices.DeleteFunc(c.entries, func(e bundle.Entry) bool {
		below, _ := within(c.top, e.Name)
		if !e.Type.IsRegular() || !slices.Contains(c.values, c.path(e.Name)) || c.patterns.Keep(below, false) {
			return false
		}
		c.held[e.Name] = Values
		return true
	})
}

func (c *scanner) visit(ctx context.Context, below string, d fs.DirEntry, err error) error {
	name := path.Join(c.top, below)
	if err != nil {
		return fmt.Errorf("%s: %w", name, model.WithoutPath(err))
	}
	if below == "." {
		return nil
	}
	fate, err := c.judge(below, d)
	if fate == Sent && d.Type().IsRegular() && c.isWithheldSeed(c.path(name)) {
		fate = Seed
	}
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", name, err)
	case fate != Sent:
		if c.held[name] = fate; d.IsDir() {
			return fs.SkipDir
		}
		return nil
	case len(c.entries) == Limits.Entries:
		return fmt.Errorf("%s: a bundle holds at most %d entries", name, len(c.entries))
	}
	entry := bundle.Entry{Name: name, Type: d.Type()}
	if c.top != "." {
		entry.From = c.path(name)
		target, _ := os.Readlink(entry.From) // "" if not a symlink
		entry.Link = bundle.PlainTarget(target)
	}
	c.entries = append(c.entries, entry)
	if d.IsDir() && !c.isNamed {
		return c.addIgnoreRules(ctx, below)
	}
	return nil
}

// addIgnoreRules adds the ignore rules of dir to isInGit, if the rules above dir do not cover them. That is the case for a
// submodule or another nested checkout, into which git does not descend, and for each .gitignore of a project without git.
func (c *scanner) addIgnoreRules(ctx context.Context, dir string) error {
	abs := filepath.Join(c.real, dir)
	hasOwnRules := hasEntry(abs, ".git") || !c.hasGit && hasEntry(abs, ".gitignore")
	if !hasOwnRules {
		return nil
	}
	root, err := os.OpenRoot(abs)
	if err != nil {
		return fmt.Errorf("%s: %w", path.Join(c.top, dir), model.WithoutPath(err))
	}
	defer root.Close()
	outer := c.isInGit
	inner, _ := askGit(ctx, root)
	c.isInGit = func(name string, isDir bool) bool {
		rest, isInside := strings.CutPrefix(name, dir+"/")
		return outer(name, isDir) && (!isInside || inner(rest, isDir))
	}
	return nil
}

func hasEntry(dir, name string) bool {
	_, err := os.Lstat(filepath.Join(dir, name))
	return err == nil
}

// judge returns the Fate of an entry whose parent directory is sent.
func (c *scanner) judge(below string, d fs.DirEntry) (Fate, error) {
	name := path.Join(c.top, below)
	switch fate := c.findSecretFate(name); {
	case d.Name() == ".git", below == bundle.Outside, c.patterns.Ignore(below, d.IsDir()), c.Site.patterns.Ignore(name, d.IsDir()):
		return Ignored, nil
	case !d.IsDir() && fate != Sent:
		return fate, nil
	case d.Type() == fs.ModeSymlink && c.leadsOut(below):
		return Linked, nil
	case c.isNamed && c.isSuspect(name) && isOneLine(c.path(name)): // referencing a directory does not opt in its password files
		return Key, nil
	case c.isNamed:
		return Sent, nil
	}
	if !c.patterns.Keep(below, d.IsDir()) {
		if fate := c.judgeUnnamed(below, d); fate != Sent {
			return fate, nil
		}
	}
	if !d.Type().IsRegular() {
		return Sent, nil
	}
	return c.judgeSecret(name)
}

// passwordFile matches common names of vault password files. It catches password files that only other runs are given.
var passwordFile = model.Pattern(`(?i)vault[._-]?(pass|pw|key([^s]|$))`)

// isSuspect reports whether name may contain a vault password.
func (c *scanner) isSuspect(name string) bool {
	if c.isAmong(name, c.suspects) {
		return true
	}
	return passwordFile().MatchString(path.Base(name)) && path.Ext(name) != ".pub"
}

// isOneLine reports whether file contains one short line, like a password file.
func isOneLine(file string) bool {
	const longest = 8192
	text := bytes.TrimSpace(bounded.ReadSmall(file, longest))
	return len(text) > 0 && !bytes.Contains(text, []byte("\n"))
}

// passwordEnding matches names such as staging.pw. Such a file may also be an application's password, so unlike a
// match of passwordFile, it is sent with a directory that the manifest references.
var passwordEnding = model.Pattern(`(?i)\.(pwd?|pass|password)$`)

// judgeSecret returns Key if a regular file is a private key or a suspected password, and otherwise Sent.
func (c *scanner) judgeSecret(name string) (Fate, error) {
	if c.isSuspect(name) || passwordEnding().MatchString(name) && isOneLine(c.path(name)) {
		return Key, nil
	}
	if c.SendsKeys {
		return Sent, nil
	}
	kind, err := bundle.ReadKeyKind(c.path(name))
	if kind != "" || err != nil {
		return Key, err
	}
	return Sent, nil
}

// judgeUnnamed returns Values for inventories, Untracked for git-ignored files, Hidden for other untracked files whose
// name begins with a dot, and otherwise Sent.
func (c *scanner) judgeUnnamed(below string, d fs.DirEntry) Fate {
	name := path.Join(c.top, below)
	switch {
	case isValues(d.Name()), d.Type().IsRegular() && c.isInventory(name):
		return Values
	case !c.isInGit(below, d.IsDir()):
		return Untracked
	case c.hidden.isWithheld(below):
		return Hidden
	}
	return Sent
}

func isValues(name string) bool { return name == "group_vars" || name == "host_vars" }

var inventoryName = model.Pattern(`^(hosts|inventory)(\.\w+)?$|(^|/)inventor(y|ies)/`)

var backupEnding = model.Pattern(`(~|\.(bak|old|orig))$`)

// isInventory reports whether name is an inventory, and records its variable files. Next to the manifest or this run's
// inventory, any name is considered, such as "production" next to "staging".
func (c *scanner) isInventory(name string) bool {
	original, dir := backupEnding().ReplaceAllString(name, ""), c.path(path.Dir(name))
	if !slices.Contains([]string{"", ".ini", ".yml", ".yaml", ".json"}, path.Ext(original)) {
		return false
	}
	isLikely := inventoryName().MatchString(original) || slices.ContainsFunc([]string{"group_vars", "host_vars"}, func(values string) bool {
		_, err := os.Lstat(filepath.Join(dir, values))
		return err == nil
	})
	if !isLikely && dir != c.Dir && !slices.Contains(c.privateDirs, dir) {
		return false
	}
	values, ok := c.ReadInventory(c.path(name), isLikely)
	c.values = append(c.values, values...)
	return ok
}

// leadsOut reports whether a symlink points outside the scanned directory, and so would resolve differently on a host.
func (c *scanner) leadsOut(below string) bool {
	link := filepath.Join(c.real, below)
	if target, err := os.Readlink(link); err != nil || bundle.CheckLink(below, bundle.PlainTarget(target)) != nil {
		return true
	}
	target, err := filepath.EvalSymlinks(link)
	_, isInside := within(c.real, target)
	return err == nil && !isInside
}

// askGit returns a function that reports whether a path in root is not ignored by git. Without git or a checkout, it uses
// root's .gitignore, and hasGit is false.
func askGit(ctx context.Context, root *os.Root) (isInGit func(name string, isDir bool) bool, hasGit bool) {
	out, err := git.OfProject(ctx, root.Name()).Run(ctx, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	ignored := map[string]bool{}
	for name := range strings.SplitSeq(string(out), "\x00") {
		ignored[strings.TrimSuffix(name, "/")] = true
	}
	if err == nil && !ignored["."] { // "." means that git ignores the whole directory
		return func(name string, _ bool) bool { return !ignored[name] }, true
	}
	patterns, _ := bundle.ReadPatterns(root, ".gitignore") // like git, tolerate an invalid file
	return func(name string, isDir bool) bool { return !patterns.Ignore(name, isDir) }, false
}
