//go:build linux

package locale

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const builtIn = "/usr/lib/locale/C.utf8"

func requireGlibc(t *testing.T) {
	t.Helper()
	if _, err := os.Stat(builtIn); err != nil {
		t.Skip("it needs the locales of glibc")
	}
}

func TestReplaceMissing(t *testing.T) {
	requireGlibc(t)
	other := t.TempDir()
	if err := os.Symlink(builtIn, filepath.Join(other, "yy_YY.utf8")); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, variable, value, also, want string }{
		{"a missing language", "LANG", "xx_XX.UTF-8", "", Fallback},
		{"a missing category", "LC_TIME", "xx_XX", "LANG=C.utf8", Fallback},
		{"LC_ALL", "LC_ALL", "xx_XX.UTF-8", "", Fallback},
		{"as macOS sends it", "LC_CTYPE", "UTF-8", "", Fallback},
		{"an installed locale beside a missing locale", "LANG", "C.utf8", "LC_ALL=xx_XX", "C.utf8"},
		{"a locale in another directory", "LANG", "yy_YY.UTF-8", "LOCPATH=" + other, "yy_YY.UTF-8"},
		{"ASCII on purpose", "LANG", "C", "", "C"},
		{"an empty variable", "LC_ALL", "", "", ""},
		{"no locale variable", "LC_TERMINAL", "iTerm2", "", "iTerm2"},
		{"a host without the program locale", "LANG", "xx_XX", "PATH=" + other, "xx_XX"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv(tt.variable, tt.value)
			if name, text, ok := strings.Cut(tt.also, "="); ok {
				t.Setenv(name, text)
			}
			ReplaceMissing(t.Context())
			if got := os.Getenv(tt.variable); got != tt.want {
				t.Errorf("%s=%s, want %s", tt.variable, got, tt.want)
			}
		})
	}
}

func TestInstalledLocalesAreFoundWithoutProgram(t *testing.T) {
	requireGlibc(t)
	root := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", `mkdir -p usr/lib/locale
cp -r "$0" usr/lib/locale/zz_ZZ.utf8
cp -r "$0" yy_YY.utf8@euro
localedef --prefix . --add-to-archive yy_YY.utf8@euro`, builtIn)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, want := range map[string]bool{"zz_ZZ.UTF-8": true, "yy_YY.UTF-8@euro": true, "yy_YY.UTF-8": false, "zz_ZZ": false} {
		if got := isInstalled(filepath.Join(root, "usr/lib/locale"), name); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}
