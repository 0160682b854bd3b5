package origins

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// repository runs the user's git. Files are read from git's objects and never checked out, so no
// hook or filter runs, and everyone gets the same bytes.
type repository struct {
	dir    string // where git runs
	gitDir string // "" for the repository that dir lies in
}

// hookVariable matches the variables with which git points its hooks to the user's repository.
var hookVariable = model.Pattern(`^GIT_(DIR|WORK_TREE|INDEX_FILE|OBJECT_DIRECTORY|COMMON_DIR)=`)

func (r repository) run(ctx context.Context, input string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir, cmd.Stdin = r.dir, strings.NewReader(input)
	cmd.WaitDelay = time.Second // a shared ssh connection keeps the pipes open
	cmd.Env = slices.DeleteFunc(cmd.Environ(), hookVariable().MatchString)
	if r.gitDir != "" {
		cmd.Env = append(cmd.Env, "GIT_DIR="+r.gitDir)
	}
	out, err := cmd.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		paragraph, _, _ := strings.Cut(strings.TrimSpace(string(failed.Stderr)), "\n\n")
		return nil, errors.New(cmp.Or(strings.NewReplacer("fatal: ", "", "\r", "", "\n", "; ").Replace(paragraph), err.Error()))
	}
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return nil, errors.New("git is not installed")
	case errors.Is(err, exec.ErrWaitDelay):
		return out, nil
	}
	return out, err
}

var commitForm = model.Pattern(`^[0-9a-fA-F]{4,40}$`)

// fetch fills a new repository, and returns the commit of a ref. Unlike a clone, it stores no URL.
func (r repository) fetch(ctx context.Context, url, ref string) (string, error) {
	if _, err := r.run(ctx, "", "init", "--quiet", "--bare", "--template="); err != nil {
		return "", err
	}
	fetch := func(args ...string) error {
		_, err := r.run(ctx, "", append([]string{"-c", "gc.auto=0", "-c", "maintenance.auto=false", "fetch", "--quiet", "--no-tags"}, args...)...)
		return err
	}
	fetched := "FETCH_HEAD"
	err := fetch("--depth=1", "--", url, ref)
	switch {
	case err == nil:
	case commitForm().MatchString(ref): // no server looks up an abbreviated commit
		fetched, err = ref, fetch("--", url, "refs/heads/*:refs/remotes/source/*", "refs/tags/*:refs/tags/*")
	case strings.Contains(err.Error(), "shallow"): // a plain web server cannot cut the history
		err = fetch("--", url, ref)
	}
	if err != nil {
		return "", err
	}
	commit, err := r.run(ctx, "", "rev-parse", "--verify", "--quiet", fetched+"^{commit}")
	if err != nil {
		return "", fmt.Errorf("the repository has no tag, branch or commit %q", ref)
	}
	return strings.TrimSpace(string(commit)), nil
}

// blob is a file of a commit.
type blob struct {
	path, mode, id string
	size           int
}

// listBlobs returns the files of a commit below the directory in which git runs.
func (r repository) listBlobs(ctx context.Context, commit string) (blobs []blob, err error) {
	out, err := r.run(ctx, "", "ls-tree", "-r", "-z", "--long", commit)
	for line := range strings.SplitSeq(string(out), "\x00") {
		head, name, _ := strings.Cut(line, "\t")
		if words := strings.Fields(head); len(words) == 4 {
			size, _ := strconv.Atoi(words[3]) // a submodule has none
			blobs = append(blobs, blob{path: name, mode: words[0], id: words[2], size: size})
		}
	}
	return blobs, err
}

// largestFolder limits the memory that the files of a type take.
const largestFolder = 256 << 20

func (r repository) readBlobs(ctx context.Context, blobs []blob) (folder, error) {
	var ids strings.Builder
	size := 0
	for _, b := range blobs {
		if b.mode == "160000" {
			return nil, fmt.Errorf("%q is a submodule: put its files into the folder", b.path)
		}
		ids.WriteString(b.id + "\n")
		size += b.size
	}
	if size > largestFolder {
		return nil, fmt.Errorf("the folder is larger than %d MiB: let the type download its large files", largestFolder>>20)
	}
	out, err := r.run(ctx, ids.String(), "cat-file", "--batch")
	if err != nil {
		return nil, err
	}
	files, modes := folder{}, map[string]fs.FileMode{"100755": executableMode, "120000": os.ModeSymlink}
	for _, b := range blobs {
		_, rest, _ := bytes.Cut(out, []byte("\n"))
		if len(rest) <= b.size {
			return nil, fmt.Errorf("git has not printed all of %q", b.path)
		}
		files[b.path] = file{data: rest[:b.size], mode: cmp.Or(modes[b.mode], plainMode)}
		out = rest[b.size+1:]
	}
	return files, nil
}

// readCommitted returns a directory of the project as the last commit has it, and no files outside of git.
func readCommitted(ctx context.Context, dir string) folder {
	r := repository{dir: dir}
	blobs, _ := r.listBlobs(ctx, "HEAD")
	files, _ := r.readBlobs(ctx, blobs)
	return files
}

// listIgnored returns the files below a directory of the project that git would not add, and none outside of git.
func listIgnored(ctx context.Context, dir string) []string {
	out, _ := repository{dir: dir}.run(ctx, "", "ls-files", "-z", "--others", "--ignored", "--exclude-standard")
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })
}
