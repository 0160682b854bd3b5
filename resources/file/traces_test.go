//go:build unix

package file_test

import (
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// describeTraces returns ownership records as one line. A proof is the fingerprint of the file that pruning compares.
func describeTraces(traces []model.Trace) string {
	kinds := map[model.TraceKind]string{model.TraceChanged: "changed", model.TraceCreated: "created", model.TraceGone: "gone", model.TraceSeen: "seen"}
	var parts []string
	for _, trace := range traces {
		text := strings.TrimSpace(trace.Name + " " + kinds[trace.How] + " " + trace.Part)
		if trace.Proof != "" {
			text += " with proof"
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}

// Pruning removes only what settle has created or owns, and only while the proof still matches.
func TestOwnershipRecordsOfAFile(t *testing.T) {
	download := fmt.Sprintf(`f: source: "%s/f", checksum: "%x"`, newFileServer(t).URL, sha256.Sum256([]byte("old")))
	p := newPlayground(t, "f same=hunter2 link->f src/a copy/a half/").withKey()
	for _, row := range []struct{ name, declaration, want string }{
		{"a new file", "new: content: a", "DIR/new created with proof"},
		{"a new directory", "new: ensure: directory", "DIR/new created with proof"},
		{"a new symlink", "new: ensure: link, target: f", "DIR/new created with proof"},
		{"a new download", strings.Replace(download, "f:", "new:", 1), "DIR/new created with proof"},
		{"a sensitive file has no proof", "new: content: a, sensitive: true", "DIR/new created"},
		{"a sensitive file with own: true", "new: content: a, sensitive: true, own: true", "DIR/new created with proof"},
		{"an existing file is not created", "f: content: new", "DIR/f changed with proof"},
		{"a new mode records no proof", `f: mode: "0600"`, "DIR/f seen"},
		{"an unchanged file is not hashed", "f: content: old", "DIR/f seen"},
		{"an unchanged file with own: true", "f: content: old, own: true", "DIR/f seen with proof"},
		{"an unchanged download with own: true", download + ", own: true", "DIR/f seen with proof"},
		{"a file that becomes a secret gets a new proof", "same: content: hunter2", "DIR/same changed with proof, DIR/same seen"},
		{"a removed file", "f: ensure: absent", "DIR/f gone"},
		{"a file that is gone already", "new: ensure: absent", "DIR/new gone"},
		{"not the target of a symlink", `link: mode: "0600"`, ""},
		{"a new entry of a copy", "half: source: src, recurse: true", "DIR/half seen with proof, DIR/half/a created copy with proof"},
		{"not an unchanged entry of a copy", "copy: source: src, recurse: true", "DIR/copy seen with proof"},
		{"an unchanged copy with own: true", "copy: source: src, recurse: true, own: true", "DIR/copy seen with proof, DIR/copy/a seen copy with proof"},
	} {
		d, err := p.check(declareFiles(row.declaration), model.Ask{RemembersState: true})
		if got := strings.ReplaceAll(describeTraces(d.Traces), p.dir, "DIR"); err != nil || got != row.want {
			t.Errorf("%s: got %q, %v; want %q", row.name, got, err, row.want)
		}
	}
}

func TestFileThatIsCreatedOnceKeepsTheProofOfItsFirstContent(t *testing.T) {
	ask := model.Ask{
		RemembersState: true,
		Proof:          func(model.Object) string { return "first" },
	}
	d, err := newPlayground(t, "f").check(declareFiles("f: content: later, replace: false, own: true"), ask)
	if err != nil || len(d.Traces) != 1 || d.Traces[0].Proof != "first" {
		t.Errorf("traces %+v, error %v", d.Traces, err)
	}
}

func TestDownloadWithoutSHA256GetsItsProofFromRun(t *testing.T) {
	server := newFileServer(t)
	declaration := fmt.Sprintf(`f: source: "%s/f", checksum: "sha512:%x"`, server.URL, sha512.Sum512([]byte("one")))
	for properties, want := range map[string]string{"": "DIR/f changed with proof", ", sensitive: true": ""} {
		p := newPlayground(t, "").withKey()
		effect, err := p.load(declareFiles(declaration + properties)).Resources[0].Spec.Run(t.Context(), model.Stage{RemembersState: true})
		if err != nil {
			t.Fatal(err)
		}
		p.expect(describeTraces(effect.Traces), want)
	}
}

func TestPruningKeepsCopiedEntriesThatTheSourceMayStillHave(t *testing.T) {
	for _, row := range []struct {
		name, entries, part string
		isKept              bool
	}{
		{"an entry that is in the source", "src/a", model.PartCopy, true},
		{"an entry in the source that another resource created", "src/a", model.Whole, true},
		{"not an entry that was removed from the source", "src/b", model.PartCopy, false},
		{"all copies while the source is empty", "src/", model.PartCopy, true},
		{"all copies while the source is missing", "", model.PartCopy, true},
		{"not the file of another resource while the source is empty", "src/", model.Whole, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			for _, more := range []string{"", ", purge: true", ", ensure: directory, mode: o=, recurse_mode: true"} {
				keeper := p.load(declareFiles("d: source: src, recurse: true" + more)).Resources[0].Spec.(model.Keeper)
				if got := keeper.Keeps(model.Leftover{Object: model.PathObject(p.path("d/a")), Part: row.part}); got != row.isKept {
					t.Errorf("a copy%s keeps it: %v, want %v", more, got, row.isKept)
				}
			}
		})
	}
}

// Earlier releases stored the state of a download without its URL.
func TestDriftOfADownloadIsNoticedWithAStateOfAnEarlierRelease(t *testing.T) {
	p := newPlayground(t, "")
	yaml := declareFiles("f: " + newFileServer(t).source("one"))
	effect, err := p.load(yaml).Resources[0].Spec.Run(t.Context(), model.Stage{RemembersState: true})
	if err != nil {
		t.Fatal(err)
	}
	_, withoutURL, _ := strings.Cut(effect.LastState, " ")
	p.add("f=edited")
	p.expect(p.describe(p.check(yaml, model.Ask{Last: model.LastRun{State: withoutURL}})), "content (changed outside)")
}
