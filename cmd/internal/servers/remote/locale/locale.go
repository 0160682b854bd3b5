// Package locale replaces the locales that a host lacks. ssh forwards LANG and LC_* from the admin's terminal, and if one
// of them names a missing locale, programs fall back to ASCII and print warnings. settle calls ReplaceMissing when it starts
// on a host. For `settle run`, which starts no settle there, client/execute.sh does the same.
package locale

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Variables lists the environment variables that name a locale, separated by spaces. Other names that begin with LC_, such
// as LC_TERMINAL, pass other data through ssh.
const Variables = "LANG LC_ALL LC_ADDRESS LC_COLLATE LC_CTYPE LC_IDENTIFICATION LC_MEASUREMENT LC_MESSAGES LC_MONETARY LC_NAME LC_NUMERIC LC_PAPER LC_TELEPHONE LC_TIME"

// Fallback replaces a missing locale.
const Fallback = "C.UTF-8"

// ReplaceMissing sets each of Variables that names a missing locale to Fallback, in the environment of this process.
func ReplaceMissing(ctx context.Context) {
	isMissing := map[string]bool{"": false, "C": false, "POSIX": false, Fallback: false}
	for variable := range strings.FieldsSeq(Variables) {
		name := os.Getenv(variable)
		if _, isKnown := isMissing[name]; !isKnown {
			isMissing[name] = !isInstalled("/usr/lib/locale", name) && failsToLoad(ctx, name)
		}
		if isMissing[name] {
			_ = os.Setenv(variable, Fallback) // cannot fail for a valid name
		}
	}
}

// failsToLoad reports whether the program `locale` prints an error for the named locale. It returns false if there is no
// such program, as with musl, which accepts every name.
func failsToLoad(ctx context.Context, name string) bool {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "locale", "charmap")
	cmd.Env = append(os.Environ(), "LC_ALL="+name)
	cmd.Stderr = &stderr
	_ = cmd.Run() // the exit code is 0 for a missing locale too
	return stderr.Len() > 0
}

// isInstalled reports whether dir, glibc's directory of locales, has the named locale. It reads the files itself, so that
// `plan --no-guards` starts no program for an installed locale. It does not find aliases or locales in other directories.
func isInstalled(dir, name string) bool {
	name = normalize(name)
	if _, err := os.Stat(filepath.Join(dir, name, "LC_CTYPE")); err == nil {
		return true
	}
	return slices.Contains(listArchive(filepath.Join(dir, "locale-archive")), name)
}

// normalize spells the character set in a locale's name as glibc stores it: de_DE.UTF-8@euro becomes de_DE.utf8@euro.
func normalize(name string) string {
	base, _, _ := strings.Cut(name, "@")
	language, charset, hasCharset := strings.Cut(base, ".")
	if !hasCharset {
		return name
	}
	return language + "." + strings.ToLower(strings.ReplaceAll(charset, "-", "")) + name[len(base):]
}

// listArchive returns the names in the string table of a glibc locale archive, or nil if the file cannot be read.
func listArchive(path string) []string {
	const magic, maxTable = 0xde020109, 1 << 20
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	var header struct {
		Magic        uint32
		_            [4]uint32 // a serial number, and the place of the hash table
		Offset, Size uint32
	}
	if binary.Read(f, binary.NativeEndian, &header) != nil || header.Magic != magic {
		return nil
	}
	table, err := io.ReadAll(io.NewSectionReader(f, int64(header.Offset), min(int64(header.Size), maxTable)))
	if err != nil {
		return nil
	}
	return strings.Split(string(table), "\x00")
}
