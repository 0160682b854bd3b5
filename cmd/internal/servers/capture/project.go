// Package capture is the controller side of `settle capture`, which turns the undeclared configuration of a machine into
// resources. Package survey scans the machine and returns findings and drafts (proposed resources). This package prints the
// findings, and writes the drafts into the project, encrypting secrets.
//
// cmd/settle calls it. Start at Project.Write.
package capture

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/replace"
)

// Project is the directory that a capture writes to. The manifest need not exist yet.
type Project struct {
	Manifest string
	Keys     *encrypted.Keys
	Plain    []string // --plain: paths known to contain no secrets
	Own      bool     // --own: write `prune` and `own: true`

	Host     string // name of the captured machine
	IsRemote bool
	IsOfSite bool // the manifest is shared with other hosts

	Variables []string        // variable names that the manifest declares
	Loaded    *model.Manifest // nil if the manifest does not load on this machine

	// Validate loads the manifest and returns any error.
	Validate func() error
}

const ignoreFile = "captured/ignore"

func (p *Project) path(name string) string { return filepath.Join(filepath.Dir(p.Manifest), name) }

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// IsNew reports whether there is no manifest yet.
func (p *Project) IsNew() bool { return !exists(p.Manifest) }

// FindDir returns the project's absolute path, with symlinks resolved.
func (p *Project) FindDir() string {
	dir, _, _ := look(p.path(".")) // Write reports the error
	return dir
}

// ParseRef parses TYPE#NAME, or an absolute path as a reference to a file.
func ParseRef(word string) (model.Ref, error) {
	ref, ok := model.ParseRef(word)
	switch {
	case strings.ContainsAny(word, "\r\n"):
	case path.IsAbs(word):
		return model.Ref{Type: "file", Name: word}, nil
	case ok:
		return ref, nil
	case path.Ext(word) == ".yaml" || path.Ext(word) == ".yml":
		return ref, fmt.Errorf("%q is no reference: name a manifest with --manifest", word)
	}
	return ref, fmt.Errorf("%q is no reference: write TYPE#NAME, such as user#eve, or an absolute path", word)
}

// ReadIgnored returns the patterns in captured/ignore.
func (p *Project) ReadIgnored() (patterns []string, err error) {
	name := p.path(ignoreFile)
	data, err := bounded.ReadFile(name, bounded.Text)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	text := strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n").Replace(string(data))
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(trailingComment().ReplaceAllString(line, ""))
		if strings.Contains(line, "\x00") || line != strings.ToValidUTF8(line, "") {
			return nil, fmt.Errorf("%s:%d: it is not UTF-8: save the file in that encoding", name, i+1)
		}
		if line == "" {
			continue
		}
		if !IsPattern(line) {
			return nil, fmt.Errorf("%s:%d: %q matches nothing: write an absolute path or a reference, without quotes", name, i+1, line)
		}
		patterns = append(patterns, line)
	}
	return patterns, nil
}

var (
	trailingComment = model.Pattern(`(^|\s)#.*`)
	ignorable       = model.Pattern(`^(/[^/\n].*|\*.+|[a-z0-9_*]+(#.+)?)$`)
)

// IsPattern reports whether text is a valid ignore pattern: a path, TYPE#NAME or a type name, with optional wildcards.
func IsPattern(text string) bool {
	return ignorable().MatchString(text) && !trailingComment().MatchString(text)
}

// Ignore adds patterns to captured/ignore, and returns the path of that file.
func (p *Project) Ignore(patterns []string) (string, error) {
	known, err := p.ReadIgnored()
	if err != nil {
		return "", err
	}
	var text string
	for _, pattern := range patterns {
		if !slices.Contains(known, pattern) {
			text, known = text+pattern+"\n", append(known, pattern)
		}
	}
	return p.path(ignoreFile), p.appendTo(ignoreFile, "# settle capture does not list these. * stands for any text.\n", text)
}

// appendTo appends text to a project file. A new file starts with head.
func (p *Project) appendTo(name, head, text string) error {
	name = p.path(name)
	data, err := bounded.ReadFile(name, bounded.Text)
	if errors.Is(err, fs.ErrNotExist) {
		dir := filepath.Dir(name)
		data, err = []byte(head), errors.Join(os.MkdirAll(dir, 0o755), replace.File(name, nil, 0o644), p.giveToOwner(dir), p.giveToOwner(name))
	}
	if err != nil {
		return err
	}
	return overwrite(name, []byte(strings.TrimSuffix(string(data), "\n")+"\n"+text))
}

// look resolves the symlinks in name, and returns the absolute target and its metadata.
func look(name string) (target string, state disk.State, err error) {
	target, err = filepath.Abs(name)
	if err == nil {
		target, err = filepath.EvalSymlinks(target)
	}
	if err == nil {
		state, err = files.Look(target)
	}
	return target, state, err
}

// giveToOwner chowns name to the owner of the project directory when running as root, so that it stays editable after sudo.
func (p *Project) giveToOwner(name string) error {
	_, dir, err := look(p.path("."))
	if err != nil || os.Geteuid() != 0 {
		return err
	}
	return os.Lchown(name, int(dir.UID), int(dir.GID))
}

// overwrite replaces a file's content, following symlinks and keeping its mode and owner.
func overwrite(name string, data []byte) error {
	target, was, err := look(name)
	if err == nil {
		err = replace.File(target, data, fs.FileMode(was.Mode).Perm())
	}
	if err != nil || os.Geteuid() != 0 {
		return err
	}
	return os.Lchown(target, int(was.UID), int(was.GID))
}
