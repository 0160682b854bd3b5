package origins

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// repository reads files directly from git objects. Without a checkout, no hook or filter runs, and the bytes are the same
// on every machine.
type repository struct{ git.Repository }

var commitForm = model.Pattern(`^[0-9a-fA-F]{4,40}$`)

// fetch fetches ref into a new bare repository and returns its commit. Unlike git clone, it does not store the URL.
func (r repository) fetch(ctx context.Context, url, ref string) (string, error) {
	if _, err := r.Run(ctx, "init", "--quiet", "--bare", "--template="); err != nil {
		return "", err
	}
	fetch := func(args ...string) error {
		_, err := r.Run(ctx, append([]string{"-c", "gc.auto=0", "-c", "maintenance.auto=false", "fetch", "--quiet", "--no-tags"}, args...)...)
		return err
	}
	fetched := "FETCH_HEAD"
	err := fetch("--depth=1", "--", url, ref)
	switch {
	case err == nil:
	case commitForm().MatchString(ref): // servers do not resolve abbreviated commit ids
		fetched, err = ref, fetch("--", url, "refs/heads/*:refs/remotes/source/*", "refs/tags/*:refs/tags/*")
	case strings.Contains(err.Error(), "shallow"): // dumb HTTP servers do not support shallow fetches
		err = fetch("--", url, ref)
	}
	if err != nil {
		return "", err
	}
	commit, err := r.Run(ctx, "rev-parse", "--verify", "--quiet", fetched+"^{commit}")
	if err != nil {
		return "", fmt.Errorf("the repository has no tag, branch or commit %q", ref)
	}
	return strings.TrimSpace(string(commit)), nil
}

// blob is a file in a git commit.
type blob struct {
	path, mode, id string
	size           int
}

// listBlobs returns the files of a commit below the directory in which git runs.
func (r repository) listBlobs(ctx context.Context, commit string) (blobs []blob, err error) {
	out, err := r.Run(ctx, "ls-tree", "-r", "-z", "--long", commit)
	for line := range strings.SplitSeq(string(out), "\x00") {
		head, name, _ := strings.Cut(line, "\t")
		if words := strings.Fields(head); len(words) == 4 {
			size, _ := strconv.Atoi(words[3]) // submodules have no size
			blobs = append(blobs, blob{path: name, mode: words[0], id: words[2], size: size})
		}
	}
	return blobs, err
}

// largestFolder is the maximum total size of a type's files, which are kept in memory.
const largestFolder = bounded.Data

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
	out, err := r.RunWithInput(ctx, ids.String(), "cat-file", "--batch")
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

// readCommitted returns the files in dir as of HEAD, or none if dir is not in a git repository.
func readCommitted(ctx context.Context, dir string) folder {
	r := repository{git.OfProject(ctx, dir)}
	blobs, _ := r.listBlobs(ctx, "HEAD")
	files, _ := r.readBlobs(ctx, blobs)
	return files
}

// listIgnored returns the untracked files under dir that git ignores, or none if dir is not in a git repository.
func listIgnored(ctx context.Context, dir string) []string {
	out, _ := git.OfProject(ctx, dir).Run(ctx, "ls-files", "-z", "--others", "--ignored", "--exclude-standard")
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })
}
