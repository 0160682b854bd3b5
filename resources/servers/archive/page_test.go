//go:build unix

package archive_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/model"
)

const signInPage = "<!DOCTYPE html><title>Sign in</title>"

func TestWebPageIsNoDownload(t *testing.T) {
	for _, row := range []struct {
		name, url, path, content string
		hasChecksum, isRefused   bool
	}{
		{name: "a doctype", url: "app.tgz", path: "app.tgz", content: signInPage, isRefused: true},
		{name: "a byte order mark", url: "app", path: "app", content: "\ufeff\r\n<HTML lang=en>", isRefused: true},
		{name: "a comment", url: "app", path: "app", content: "<?xml?>\n<!-- a\nb -->" + signInPage, isRefused: true},
		{name: "another tag", url: "app", path: "app", content: "<htmlish>"},
		{name: "a script that prints a page", url: "app", path: "app", content: "#!/bin/sh\necho '<html>'"},
		{name: "the url names a page", url: "manual.HTM?v=1", path: "manual", content: signInPage},
		{name: "path names a page", url: "manual", path: "manual.html", content: signInPage},
		{name: "a checksum", url: "manual", path: "manual", content: signInPage, hasChecksum: true},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newSite(t)
			for _, path := range []string{"/app.tgz", "/app", "/manual.HTM", "/manual"} {
				s.contents[path] = []byte(row.content)
			}
			properties := fmt.Sprintf(`url: "%s/%s", path: DIR/%s`, s.server.URL, row.url, row.path)
			if row.hasChecksum {
				properties += fmt.Sprintf(`, checksum: "%x"`, sha256.Sum256([]byte(row.content)))
			}
			if row.isRefused {
				s.step(model.Failed, "the server sent a web page", 1, properties)
			} else {
				s.step(model.Changed, "is missing", 1, properties)
				s.step(model.Stable, "as declared", 0, properties)
			}
			if _, err := os.Stat(filepath.Join(s.dir, row.path)); (err != nil) != row.isRefused {
				t.Errorf("the file at path: %v", err)
			}
		})
	}
}

func TestKeptWebPageIsFetchedAgain(t *testing.T) {
	s := newSite(t)
	s.write("app", signInPage)
	s.contents["/app"] = []byte("program")
	properties := fmt.Sprintf(`url: "%s/app", path: DIR/app`, s.server.URL)
	s.step(model.Changed, "is a web page", 1, properties)
	s.step(model.Stable, "as declared", 0, properties)
}
