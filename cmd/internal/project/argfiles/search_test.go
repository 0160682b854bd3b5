package argfiles

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// createTree creates empty files and their directories in a temporary directory, and returns that directory.
func createTree(t *testing.T, paths string) string {
	t.Helper()
	root := git.Resolve(t.TempDir())
	for path := range strings.FieldsSeq(paths) {
		path = filepath.Join(root, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestFindNearest(t *testing.T) {
	for _, c := range []struct{ name, files, want string }{
		{"in the working directory", ".git/HEAD settle.yaml a/b/settle.yaml", "settle.yaml"},
		{"at the root", ".git/HEAD settle.yaml", "../../settle.yaml"},
		{"the nearer of two", ".git/HEAD settle.yaml a/settle.yaml", "../settle.yaml"},
		{"in a linked work tree", ".git settle.yaml", "../../settle.yaml"},
		{"above the checkout", "a/.git/HEAD settle.yaml", "settle.yaml"},
		{"above a submodule", ".git/HEAD a/.git settle.yaml", "settle.yaml"},
		{"without a checkout", "a/settle.yaml", "settle.yaml"},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := createTree(t, "a/b/file "+c.files)
			if git.FindTop(filepath.Dir(root)) != "" {
				t.Skip("the temporary directory is in a checkout")
			}
			t.Chdir(filepath.Join(root, "a/b"))
			if got, _, err := FindNearest(); got != c.want || err != nil {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestFindNearestThroughSymlink(t *testing.T) {
	root := createTree(t, "app/.git/HEAD app/settle.yaml app/src/file other/.git/HEAD other/settle.yaml")
	for _, c := range []struct{ link, target, dir, want string }{
		{"other/src", "../app/src", "other/src", filepath.Join(root, "app/settle.yaml")},
		{"current", "app", "current/src", "../settle.yaml"},
	} {
		if err := os.Symlink(c.target, filepath.Join(root, c.link)); err != nil {
			t.Fatal(err)
		}
		t.Chdir(filepath.Join(root, c.dir))
		if got, _, err := FindNearest(); got != c.want || err != nil {
			t.Errorf("in %s: got %q, %v; want %q", c.dir, got, err, c.want)
		}
	}
}

func TestFindNearestRefusesOtherOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a file to another user")
	}
	for _, owned := range []string{"settle.yaml", "target.yaml"} {
		root := createTree(t, ".git/HEAD target.yaml src/file")
		if err := os.Symlink("target.yaml", filepath.Join(root, "settle.yaml")); err != nil {
			t.Fatal(err)
		}
		if err := os.Lchown(filepath.Join(root, owned), 4242, -1); err != nil {
			t.Fatal(err)
		}
		t.Chdir(filepath.Join(root, "src"))
		t.Setenv("SUDO_UID", "")
		if _, _, err := FindNearest(); err == nil || !strings.Contains(err.Error(), "-f ../settle.yaml") {
			t.Errorf("%s of another user: got %v", owned, err)
		}
		if err := explainMissingDefault(); !strings.Contains(err.Error(), "another user") {
			t.Errorf("%s of another user: got %v", owned, err)
		}
		t.Setenv("SUDO_UID", "4242")
		if _, _, err := FindNearest(); err != nil {
			t.Errorf("%s of the user who ran sudo: got %v", owned, err)
		}
	}
}

func TestIsTrustedOwner(t *testing.T) {
	for _, c := range []struct {
		owner, euid int
		sudoUID     string
		want        bool
	}{
		{1000, 1000, "", true},
		{1001, 1000, "", false},
		{0, 1000, "", true},
		{1000, 0, "", false},
		{1000, 0, "1000", true},
		{0, 0, "1000", true},
		{1001, 0, "1000", false},
		{1001, 1000, "1001", false},
	} {
		if got := isTrustedOwner(c.owner, c.euid, c.sudoUID); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
