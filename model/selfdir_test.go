package model_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestSelfDirsReplaceOnlyWholePaths(t *testing.T) {
	dirs := model.SelfDirs{"/app": ".", "/srv": "../srv", "/srv/lib": "../srv/lib"}
	for text, want := range map[string]string{
		"":                          "",
		"/app":                      "<.>",
		"/app/bin:/app/x/app":       "<.>/bin:<.>/x/app",
		"cc -I/app/include":         "cc -I<.>/include",
		"--root=/app 'file:///app'": "--root=<.> 'file://<.>'",
		"/srv/lib/a /srv/b":         "<../srv/lib>/a <../srv>/b",
		"/var/lib/app bin/app":      "/var/lib/app bin/app",
		"/app-data /apple /app.d":   "/app-data /apple /app.d",
		"/x/-y/app":                 "/x/-y/app",
	} {
		if got := dirs.Replace(text, func(dir string) string { return "<" + dirs[dir] + ">" }); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
