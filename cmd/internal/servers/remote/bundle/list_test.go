package bundle

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestIgnoreFile(t *testing.T) {
	t.Parallel()
	for ignore, want := range map[string]string{
		"":                             "a.log docs/a.log docs/build keep.log settle.yaml x/build/o",
		"*.log\n!keep.log\n":           "docs/build keep.log settle.yaml x/build/o",
		"\uFEFF/a.log \r\n# docs\r\n":  "docs/a.log docs/build keep.log settle.yaml x/build/o",
		"build/\n":                     "a.log docs/a.log docs/build keep.log settle.yaml",
		"docs/**\n!docs/build\n./x\n":  "a.log docs/build keep.log settle.yaml",
		"docs\n!docs/build\n**/o\na.*": "keep.log settle.yaml",
	} {
		names, err := listFiles(makeFiles(t, map[string]string{
			IgnoreFile: ignore, ".git/config": "", "settle.yaml": "", "a.log": "", "keep.log": "", "docs/a.log": "", "docs/build": "", "x/build/o": "",
		}))
		if got := strings.Join(names, " "); err != nil || got != IgnoreFile+" "+want {
			t.Errorf("%q leaves %s, %v; want %s", ignore, got, err, want)
		}
	}
}

func TestBadIgnoreFile(t *testing.T) {
	t.Parallel()
	for ignore, want := range map[string]string{
		"a\n[b\n":             `.settleignore:2: "[b" is not a valid pattern`,
		"\xff\xfea\x00\n\x00": "is not UTF-8",
		"*.yaml\n":            ".settleignore names settle.yaml",
	} {
		_, err := PackEntries(makeFiles(t, map[string]string{IgnoreFile: ignore, "settle.yaml": ""}), nil, io.Discard, DefaultLimits)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", ignore, err, want)
		}
	}
}

func list(dir string) ([]Entry, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return List(root, DefaultLimits)
}

func listFiles(dir string) (names []string, err error) {
	entries, err := list(dir)
	for _, e := range entries {
		if e.Type.IsRegular() {
			names = append(names, e.Name)
		}
	}
	return names, err
}

func TestFindKeyReadsUTF16(t *testing.T) {
	t.Parallel()
	text := []byte{0xff, 0xfe}
	for _, c := range []byte("AGE-SECRET-KEY-1AAAA\r\n") {
		text = append(text, c, 0)
	}
	if got := findKey(text); got != AgeKey {
		t.Errorf("got %v, want %v", got, AgeKey)
	}
}

func TestFindKeys(t *testing.T) {
	t.Parallel()
	const private = "-----BEGIN OPENSSH " + "PRIVATE KEY-----\r\nAAAA\r\n"
	dir := makeFiles(t, map[string]string{
		IgnoreFile: "old", "old": private, "id": private, "id.pub": "ssh-ed25519 AAAA\n",
		"chain.pem":   "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n" + private,
		"settle.yaml": "content: |\n  " + private,
		"age.txt":     "# created today\nAGE-SECRET-KEY-1AAAA\n",
		"user.creds":  "-----BEGIN USER NKEY SEED-----\n",
		"user.nk":     "SU" + strings.Repeat("A", 56) + "\n",
	})
	entries, _ := list(dir) // without them no key is found
	got, err := FindKeys(dir, entries)
	want := []Key{{"age.txt", AgeKey}, {"chain.pem", PrivateKey}, {"id", PrivateKey}, {"user.creds", NATSKey}, {"user.nk", NATSKey}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
