package repository

import (
	"reflect"
	"strings"
	"testing"
)

func TestBothFormatsOfSourcesAreRead(t *testing.T) {
	for file, text := range map[string]string{
		"a.list":    "# deb http://old/ x main\r\ndeb [ arch=amd64 signed-by=/a,/b ] http://h/d s main # why\r\n",
		"a.sources": "\ufeffURIs: http://old/\nEnabled: no\n\n# why\nuris: http://h/d\nSuites:\n s\nSigned-By: /a /b\n",
	} {
		want := []aptSource{{file, []string{"http://h/d"}, []string{"s"}, "/a /b"}}
		if got := parseSources(file, text); !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestAPinLeavesOutTheOtherSources(t *testing.T) {
	others := parseSources("debian.list", "deb http://deb.test/debian bookworm main")
	for _, c := range []struct{ url, suite, pin, alsoFor string }{
		{"https://vendor.test:8443/debian", "bookworm", `origin "vendor.test"`, ""},
		{"http://deb.test/debian", "bookworm-backports", "release a=bookworm-backports", ""},
		{"http://deb.test/vendor", "stable", "release n=stable", ""},
		{"http://deb.test/vendor", "bookworm", `origin "deb.test"`, "debian.list"},
	} {
		text, alsoFor := formatPin(entry{url: c.url, suites: []string{c.suite}, priority: new(900)}, others, "bookworm")
		if !strings.HasSuffix(text, "Pin: "+c.pin+"\nPin-Priority: 900\n") || strings.Join(alsoFor, "") != c.alsoFor {
			t.Errorf("%+v: %q, also for %q", c, text, alsoFor)
		}
	}
}

func TestAListOfKeysIsOneKeyring(t *testing.T) {
	text := read(t, "rsa.asc")
	r := &repository{key: &key{parts: []*key{{text: text}, {url: "https://example.org/key"}}}}
	k, err := r.readKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	keyring, err := k.check(k.local)
	if got := listFingerprints(keyring); err != nil || !reflect.DeepEqual(got, []string{rsaPrint}) || !k.isInstalled(keyring) {
		t.Fatalf("got %q, %v", got, err)
	}
	if k.local = nil; k.isInstalled(keyring) {
		t.Error("the keyring does not follow a change of an item that is no URL")
	}
}
