package origins

import (
	"archive/zip"
	"bytes"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/catalogue"
)

// jobOfRelease is the checksum that 0.5.0 has recorded for its role job.
const jobOfRelease = "sha256:402c61075cf424a093748891bf5e3009dee9d53578ae59d2b48b1b400bce27a6"

func requireGit(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
}

// A merge finds its base by the checksum that a release has written into origins.lock.
func TestEachReleasedCatalogueHasTheRoleThatWasCopied(t *testing.T) {
	recorded := []string{
		jobOfRelease, // by 0.5.0
		"sha256:1836e04b5808f67c96c7d2f73467623ce90e5511ebb3c9a56d6e7ccecdbb6567", // by 0.6.0
		"sha256:3c6bc40db9a4ae87401a3a66c3bf167248f422b2abb103d7dfbd43f980c98898", // by 0.7.0
		"sha256:3c6bc40db9a4ae87401a3a66c3bf167248f422b2abb103d7dfbd43f980c98898", // by 0.8.0
		"sha256:077fd24b01857e8be81cd2514e34e5243c246699f1262bcc5a6cf80380cbe707", // by 0.9.0
		"sha256:077fd24b01857e8be81cd2514e34e5243c246699f1262bcc5a6cf80380cbe707", // by 0.10.0
		"sha256:077fd24b01857e8be81cd2514e34e5243c246699f1262bcc5a6cf80380cbe707", // by 0.11.0
		"sha256:c2540a352416c327c14c99cf24e1ccd9004ab1e57036b21d7cdccca27694e8b1", // by 0.12.0
	}
	var kept []string
	for _, roles := range catalogue.ListReleased() {
		files, err := openRoles(roles, "").open("job")
		must(t, err)
		kept = append(kept, files.sum())
	}
	slices.Sort(kept) // the archives are not in the order of their releases: 0.10.0.zip precedes 0.5.0.zip
	slices.Sort(recorded)
	if !slices.Equal(kept, recorded) {
		t.Errorf("the role job has the checksums %q, want %q", kept, recorded)
	}
}

func TestARoleOfAReleaseIsMerged(t *testing.T) {
	requireGit(t)
	release, err := zip.OpenReader("../../../../manifests/catalogue/released/0.5.0.zip")
	must(t, err)
	defer release.Close()
	p := newProject(t, "job")
	files, err := openRoles(release, "").open("job")
	must(t, err)
	const unit = "templates/service.j2"
	files[unit] = file{bytes.ReplaceAll(files[unit].data, []byte("[Service]\n"), []byte("[Service]\nNice=10\n")), plainMode}
	must(t, os.RemoveAll("types/job"))
	must(t, files.write("types/job"))
	must(t, os.WriteFile("types/origins.lock", formatOrigins(map[string]Origin{"job": {Source: Catalogue, Version: "0.5.0", Checksum: jobOfRelease}}), plainMode))

	for _, isOutdated := range []bool{true, false} {
		p, err = Open(t.Context(), "", p.version)
		must(t, err)
		rows, err := p.List(t.Context())
		must(t, err)
		if table := string(FormatRows(rows)); rows[0].State != Edited || strings.Contains(table, "newer") != isOutdated {
			t.Errorf("want an edited role for which newer is %t, got\n%s", isOutdated, table)
		}
		changes, err := p.Update(t.Context(), UpdateOptions{Merge: true})
		must(t, err)
		must(t, RefuseConflicts(changes))
	}
	if text, _ := os.ReadFile("types/job/" + unit); !bytes.Contains(text, []byte("Nice=10")) || !bytes.Contains(text, []byte("ExecStopPost")) {
		t.Errorf("the unit lacks the edit or the update:\n%s", text)
	}
}

func TestHowAFileIsMerged(t *testing.T) {
	requireGit(t)
	plain := func(text string) folder { return folder{"f": {[]byte(text), plainMode}} }
	script := func(text string) folder { return folder{"f": {[]byte(text), executableMode}} }
	for _, c := range []struct {
		situation                string
		base, ours, theirs, want folder
		conflicts                int
	}{
		{"a new file of the project", nil, plain("a"), nil, plain("a"), 0},
		{"deleted by the project", plain("a"), nil, plain("a"), nil, 0},
		{"deleted by the source", plain("a"), plain("a"), nil, nil, 0},
		{"the same change", plain("a"), plain("b"), plain("b"), plain("b"), 0},
		{"an edit in a checkout with CRLF", plain("a\n-\nb\n"), plain("A\r\n-\r\nb\r\n"), plain("a\n-\nB\n"), plain("A\n-\nB\n"), 0},
		{"made executable by the project", plain("a"), script("a"), plain("b"), script("b"), 0},
		{"made executable by the source", plain("a"), plain("b"), script("a"), script("b"), 0},
		{"no text", plain("a\x00"), plain("b\x00"), plain("c\x00"), plain("b\x00"), 1},
		{"new on both sides", nil, plain("a\n"), plain("b\n"), plain("<<<<<<< ours\na\n=======\nb\n>>>>>>> theirs\n"), 1},
	} {
		m := merger{temp: t.TempDir(), base: c.base, ours: c.ours, theirs: folder{definition: {}}}
		maps.Copy(m.theirs, c.theirs)
		got, err := m.mergeAll(t.Context())
		must(t, err)
		if f, want := got.files["f"], c.want["f"]; !bytes.Equal(f.data, want.data) || f.mode != want.mode || len(got.conflicts) != c.conflicts {
			t.Errorf("%s: got %q with the mode %v and the conflicts %v", c.situation, f.data, f.mode, got.conflicts)
		}
	}
}

func TestAttributesKeepTheLinesOfTheProject(t *testing.T) {
	p := newProject(t, "job")
	const own = "/job/** -text"
	must(t, os.WriteFile("types/.gitattributes", []byte(own), plainMode))
	must(t, p.writeAttributes([]Change{{name: "job"}, {name: "app"}, {name: "mail", offer: offer{files: folder{"a": {data: []byte("a\r\n")}}}}}))
	if text, _ := os.ReadFile("types/.gitattributes"); string(text) != own+"\n/app/** text=auto eol=lf\n/mail/** -text\n" {
		t.Errorf("got\n%s", text)
	}
}
