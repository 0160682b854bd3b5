package repository

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model/download"
)

// The keys in testdata were made for this test; the fingerprints are those that gpg printed.
const (
	rsaPrint = "9EB3D3FCD402D48D0E7F1BE1AE6C7F1DE2AD0332"
	edPrint  = "DB642515897B788B51F5ECE20D9FB9AE642A7F4F"
)

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestEveryFormOfAKeyGivesOneKeyring(t *testing.T) {
	k, clean := &key{fingerprints: []string{rsaPrint}}, read(t, "rsa.asc")
	want, err := k.makeKeyring([]byte(clean))
	if err != nil || !k.isInstalled(want) {
		t.Fatalf("%v:\n%s", err, want)
	}
	for name, text := range map[string]string{
		"binary":           read(t, "rsa.gpg"),
		"from Windows":     "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"in UTF-16":        "\xff\xfe" + strings.Join(strings.Split(clean, ""), "\x00") + "\x00",
		"indented":         strings.ReplaceAll(clean, "\n", " \n    "),
		"with text around": "pub 2048R vendor\n\n" + strings.Replace(clean, "\n", "\nVersion: GnuPG v1\n", 1) + "the end",
		"without its CRC":  clean[:strings.LastIndex(clean, "\n=")] + "\n" + armorEnd,
		"its own keyring":  want,
	} {
		if got, err := k.makeKeyring([]byte(text)); got != want {
			t.Errorf("%s: %v\n%s", name, err, got)
		}
	}
}

func TestAWrongKeyIsRefused(t *testing.T) {
	rsa, binary := read(t, "rsa.asc"), read(t, "rsa.gpg")
	for _, row := range []struct{ text, want string }{
		{read(t, "ed25519.asc"), "the fingerprint is " + edPrint + ", not " + rsaPrint},
		{rsa + read(t, "ed25519.asc"), "it also holds " + edPrint},
		{"", "not an OpenPGP public key"},
		{"<html>Please log in</html>", "not an OpenPGP public key"},
		{rsa[:len(rsa)/2], "damaged"},
		{binary[:len(binary)-1], "damaged"},
		{rsa[:100] + rsa[104:108] + rsa[100:104] + rsa[108:], "damaged"},
		{"\xff\xfe-\x00-", "damaged"},
		{"\x95" + binary[1:], "secret key"},
		{strings.ReplaceAll(rsa, "PUBLIC", "PRIVATE"), "secret key"},
	} {
		if _, err := (&key{fingerprints: []string{rsaPrint}}).makeKeyring([]byte(row.text)); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%.40q: error %v, want %q", row.text, err, row.want)
		}
	}
}

func TestAKeyringBelongsToItsDeclaration(t *testing.T) {
	text := []byte(read(t, "rsa.asc"))
	sum := download.Checksum{Algorithm: "sha256", Hex: fmt.Sprintf("%x", sha256.Sum256(text))}
	k := &key{url: "https://example.org/key", checksum: sum}
	keyring, err := k.makeKeyring(text)
	if err != nil || !k.isInstalled(keyring) {
		t.Fatalf("%v:\n%s", err, keyring)
	}
	other := &key{url: k.url, checksum: download.Checksum{Algorithm: "sha256", Hex: strings.Repeat("0", 64)}}
	if _, err := other.makeKeyring(text); err == nil || other.isInstalled(keyring) {
		t.Error("another checksum is accepted")
	}
	if k.isInstalled(keyring + read(t, "ed25519.asc")) {
		t.Error("a key that was added to the keyring is not noticed")
	}
}

func TestAnotherFingerprintLeadsToADownload(t *testing.T) {
	k := &key{url: "https://example.org/key", fingerprints: []string{rsaPrint}}
	keyring, err := k.makeKeyring([]byte(read(t, "rsa.asc")))
	if k.fingerprints = append(k.fingerprints, edPrint); err != nil || k.isInstalled(keyring) {
		t.Errorf("the announced successor of a key is not downloaded (%v)", err)
	}
}

// expiring.asc was made on 2020-01-01 for one year, and then extended to 2030-01-01. Another key has
// signed it after that. Its subkey expires on 2025-01-01.
func TestEachExpiryLeadsToOneDownload(t *testing.T) {
	at := func(year int) *key {
		return &key{url: "https://example.org/key", now: time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)}
	}
	for _, row := range []struct {
		downloaded, now int
		hasAged         bool
		end             string
	}{
		{2020, 2024, false, "0001-01-01"},
		{2024, 2025, true, "0001-01-01"},
		{2025, 2029, false, "0001-01-01"},
		{2029, 2030, true, "2030-01-01"},
		{2030, 2031, false, "2030-01-01"},
	} {
		keyring, err := at(row.downloaded).makeKeyring([]byte(read(t, "expiring.asc")))
		k := at(row.now)
		end := findEnd(keyring, k.now).Format(time.DateOnly)
		if err != nil || !k.isInstalled(keyring) || k.hasAged(keyring) != row.hasAged || end != row.end {
			t.Errorf("%+v: error %v, installed %t, aged %t, end %s", row, err, k.isInstalled(keyring), k.hasAged(keyring), end)
		}
	}
}

// gpg is the oracle for the keys of Debian, before and after settle has written them.
func TestFingerprintsAgreeWithGpg(t *testing.T) {
	content, err := os.ReadFile("/usr/share/keyrings/debian-archive-keyring.gpg")
	if _, missing := exec.LookPath("gpg"); err != nil || missing != nil {
		t.Skip("needs gpg and debian-archive-keyring")
	}
	keyring, err := (&key{}).makeKeyring(content)
	if err != nil {
		t.Fatal(err)
	}
	for _, input := range []string{string(content), keyring} {
		gpg := exec.CommandContext(t.Context(), "gpg", "--homedir", t.TempDir(), "--no-autostart", "--with-colons", "--show-keys")
		gpg.Stdin = strings.NewReader(input)
		out, err := gpg.Output()
		var want []string
		for _, primary := range strings.Split("\n"+string(out), "\npub:")[1:] {
			_, rest, _ := strings.Cut(primary, "\nfpr:::::::::")
			want = append(want, rest[:40])
		}
		if got := listFingerprints(keyring); err != nil || len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%v: got %q, gpg says %q", err, got, want)
		}
	}
}

func FuzzParseKeys(f *testing.F) {
	f.Add([]byte("\x98\x01\x04\xb4\x01a"))
	f.Add([]byte(armorBegin + "\n\nxgEE\n" + armorEnd))
	f.Fuzz(func(t *testing.T, content []byte) {
		k := &key{url: "https://example.org/key", now: time.Unix(1<<31, 0)}
		if keyring, err := k.makeKeyring(content); err == nil && !k.isInstalled(keyring) {
			t.Errorf("the keyring is not read back:\n%s", keyring)
		}
	})
}
