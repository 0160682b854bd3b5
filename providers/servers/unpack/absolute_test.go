package unpack

import (
	"archive/tar"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestAbsoluteNamesLandInTheDirectory(t *testing.T) {
	t.Parallel()
	hard := tar.Header{Name: "/app/copy", Typeflag: tar.TypeLink, Linkname: "/app/bin/x"}
	dir, r, err := unpackTar(t, Options{Destination: "/opt/app", Strip: 1}, plainFile("//app/bin/x"), hard)
	if err != nil || !slices.Equal(r.Names, []string{"bin/x", "copy"}) {
		t.Fatalf("%+v, %v", r, err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, "tree", "copy")); string(text) != "text" {
		t.Errorf("%q, %v", text, err)
	}
	if _, _, err := unpackTar(t, Options{Destination: "/opt/app"}, plainFile("/../x")); err == nil {
		t.Error("a name that leads out is taken")
	}
}

func TestAbsoluteLinksStayInTheDestination(t *testing.T) {
	t.Parallel()
	for target, isTaken := range map[string]bool{
		"/opt/app": true, "/opt/app/1.0/bin": true, "/opt/app/..x": true,
		"/opt": false, "/opt/apple": false, "/opt/app/..": false, "/opt/app/l/../x": false, "/usr/bin/python3": false,
	} {
		dir, _, err := unpackTar(t, Options{Destination: "/opt/app"}, link("l", target))
		if got, _ := os.Readlink(filepath.Join(dir, "tree", "l")); (err == nil) != isTaken || (got == target) != isTaken {
			t.Errorf("%s: a link to %q, %v", target, got, err)
		}
	}
}
