//go:build unix

package archive_test

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func TestMissingEntryAtTheTopUnpacksAgain(t *testing.T) {
	const into = "extract_parent: DIR/app"
	for properties, reason := range map[string]string{into: "app/read me is missing", into + ", sensitive: true": "an entry of "} {
		s := newSite(t)
		one := s.release("1.tar.gz", map[string]string{"bin/app": "one", "bin/tool": "x", "read me": "x"})
		s.step(model.Changed, "missing", 1, one, properties)
		if named := strings.Contains(fmt.Sprint(s.facts), "bin"); named != (properties == into) {
			t.Errorf("the journal has %v", s.facts)
		}
		s.must(os.Remove(filepath.Join(s.dir, "app/bin/tool")))
		s.step(model.Stable, "as declared", 0, one, properties)
		s.must(os.Remove(filepath.Join(s.dir, "app/read me")))
		s.step(model.Stable, "as declared", 0, one, properties, "creates: DIR/app/bin/app")
		s.step(model.Changed, reason, 1, one, properties)
		s.expect(map[string]string{"app/bin/app": "one", "app/bin/tool": "x", "app/read me": "x"})
		s.step(model.Stable, "as declared", 0, one, properties)
	}
}

func TestRefreshByHandUnpacksAgain(t *testing.T) {
	s := newSite(t)
	properties := []string{s.release("1.tar.gz", map[string]string{"x": "one"}), "extract_parent: DIR/app, creates: DIR/app/x"}
	s.step(model.Changed, "missing", 1, properties...)
	s.write("app/x", "edited")
	s.facts = append(s.facts, model.Record{Kind: model.RecordOwed, ID: "archive#a", By: model.ByHand, Run: "run2"})
	s.step(model.Changed, "refresh requested by --refresh", 1, properties...)
	s.expect(map[string]string{"app/x": "one"})
	s.step(model.Stable, "as declared", 0, properties...)
}

func TestNewURLWithTheOldChecksumIsDownloadedOnce(t *testing.T) {
	for _, place := range []string{"extract_parent: DIR/app", "path: DIR/kept.tar.gz", "path: DIR/kept.tar.gz, extract_parent: DIR/app"} {
		s := newSite(t)
		one := s.release("1.tar.gz", map[string]string{"x": "one"})
		s.release("2.tar.gz", map[string]string{"x": "two"})
		s.contents["/mirror.tar.gz"] = s.contents["/1.tar.gz"]
		apply := func(name string, status model.Status, reason string, requests int) {
			t.Helper()
			s.takeRequests()
			o := s.walk(engine.Apply, strings.Replace(one, "1.tar.gz", name, 1), place)
			if got := s.takeRequests(); o.Status != status || !strings.Contains(o.Reason, reason) ||
				len(got) != requests || len(o.Warnings()) > 0 {
				t.Errorf("%s, %s: %v: %s, warnings %q, requests %q", place, name, o.Status, o.Reason, o.Warnings(), got)
			}
		}
		apply("1.tar.gz", model.Changed, "missing", 1)
		if o := s.walk(engine.Preview, strings.Replace(one, "1.tar", "2.tar", 1), place); o.Status != model.MayRun || len(s.takeRequests()) > 0 {
			t.Errorf("%s: the plan says %v: %s", place, o.Status, o.Reason)
		}
		for range 2 {
			apply("2.tar.gz", model.Failed, "for another version, set its checksum too", 1)
		}
		apply("1.tar.gz", model.Stable, "as declared", 0)
		apply("1.tar.gz?X-Amz-Signature=new", model.Stable, "as declared", 0)
		apply("1.tar.gz?version=2", model.Stable, "the same content", 1)
		apply("mirror.tar.gz", model.Stable, "the same content", 1)
		apply("mirror.tar.gz", model.Stable, "as declared", 0)
	}
}

// Version 0.1 remembered neither entries nor the query of the URL.
func TestLastStateOfAnEarlierVersionUnpacksNothing(t *testing.T) {
	s := newSite(t)
	one := strings.Replace(s.release("1.tar.gz", map[string]string{"x": "one"}), ".gz", ".gz?version=1", 1)
	s.step(model.Changed, "missing", 1, one, "extract_parent: DIR/app")
	for i, fact := range s.facts {
		if fact.LastState == "" {
			continue
		}
		fields := strings.Fields(fact.LastState)
		fields[3] = "-"
		s.facts[i].LastState = strings.Join(fields, " ")
	}
	s.must(os.Remove(filepath.Join(s.dir, "app/x")))
	s.step(model.Stable, "as declared", 0, one, "extract_parent: DIR/app")
}

func TestPlanNamesWhatPurgeRemoves(t *testing.T) {
	s := newSite(t)
	s.step(model.Changed, "missing", 1, s.release("1.tar.gz", map[string]string{"bin/app": "one"}), "extract_parent: DIR/app")
	s.write("app/uploads/photo", "of a user")
	o := s.walk(engine.Preview, s.release("2.tar.gz", map[string]string{"bin/app": "two"}), "extract_parent: DIR/app, purge: true")
	if !strings.Contains(o.Reason, "purge removes uploads, bin from "+s.dir+"/app") || !strings.Contains(o.Diff, s.dir+"/app/uploads/photo") {
		t.Errorf("%s\n%s", o.Reason, o.Diff)
	}
}

func TestPurgeIsExactOnceTheArchiveIsThere(t *testing.T) {
	s := newSite(t)
	const into = "extract_parent: DIR/app, path: DIR/app.tar.gz, purge: true"
	s.step(model.Changed, "missing", 1, s.release("1.tar.gz", map[string]string{"bin/app": "one", "bin/old": ""}), into)
	two := s.release("2.tar.gz", map[string]string{"bin/app": "two", "doc/a": ""})
	if o := s.walk(engine.Apply, two, into); !strings.Contains(o.Reason, "purge removed bin/old from") {
		t.Errorf("%s: %s", o.Status, o.Reason)
	}

	s.write("app/bin/cache/x", "")
	s.must(os.RemoveAll(filepath.Join(s.dir, "app/doc")))
	want := `removed: "` + s.dir + "/app/bin/cache\"\n" + `removed: "` + s.dir + "/app/bin/cache/x\"\n"
	for _, act := range []engine.Act{engine.Preview, engine.Apply} {
		if o := s.walk(act, two, into); o.Diff != want || !strings.HasSuffix(o.Reason, " bin/cache from "+s.dir+"/app") {
			t.Errorf("%s: %s\n%s", o.Status, o.Reason, o.Diff)
		}
	}
}

func TestLinkWithinTheDestinationIsWrittenThrough(t *testing.T) {
	s := newSite(t)
	s.write("local/share/man/other.1", "other")
	s.write("elsewhere/x", "x")
	link := func(name, target string) { s.must(os.Symlink(target, filepath.Join(s.dir, "local", name))) }
	link("man", "share/man")
	link("usr", ".")
	link("out", "../elsewhere")
	link("dangling", "none")
	const into = "extract_parent: DIR/local"
	for name, reason := range map[string]string{"out/x": "a link that leads out of", "dangling/x": "a link that leads to no directory", "share": "it is a directory"} {
		o := s.walk(engine.Apply, s.release("bad.tar.gz", map[string]string{"a": "a", name: "new"}), into)
		if o.Status != model.Failed || !strings.Contains(o.Reason, reason) || strings.Contains(o.Reason, "purge") {
			t.Errorf("%s: %v: %s", name, o.Status, o.Reason)
		}
	}
	one := s.release("1.tar.gz", map[string]string{"man/tool.1": "page", "share/man/lib.3": "lib", "bin/a": "a", "usr/bin/b": "b"})
	s.step(model.Changed, "", 1, one, into)
	s.step(model.Stable, "as declared", 0, one, into)
	s.expect(map[string]string{
		"elsewhere/x": "x", "local/share/man/other.1": "other", "local/share/man/tool.1": "page", "local/share/man/lib.3": "lib",
		"local/bin/a": "a", "local/bin/b": "b",
	})
}

func TestLinkOfAnotherUserIsNotWrittenThrough(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root gives files away")
	}
	s := newSite(t)
	s.write("app/private/x", "of root")
	link := filepath.Join(s.dir, "app/data")
	s.must(errors.Join(os.Symlink("private", link), os.Lchown(link, 12, 12), os.Chown(filepath.Dir(link), 12, 12)))
	s.step(model.Failed, "link", 1, s.release("1.tar.gz", map[string]string{"data/x": "new"}), "extract_parent: DIR/app")
	s.expect(map[string]string{"app/private/x": "of root"})
}

func TestSingleCompressedFileIsNamedAfterItsURL(t *testing.T) {
	s := newSite(t)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte("program"))
	s.must(errors.Join(err, w.Close()))
	s.contents["/my tool.gz"] = packed.Bytes()
	properties := fmt.Sprintf(`url: "%s/my%%20tool.gz?v=1", checksum: "%x", extract_parent: DIR/bin`, s.server.URL, sha256.Sum256(packed.Bytes()))
	s.step(model.Changed, "missing", 1, properties)
	s.expect(map[string]string{"bin/my tool": "program"})
}

// A machine without a network gets each new archive by other means.
func TestArchiveThatWasPutInPlaceIsNotDownloaded(t *testing.T) {
	for place, status := range map[string]model.Status{"path: DIR/kept.tar.gz": model.Stable, "path: DIR/kept.tar.gz, extract_parent: DIR/app": model.Changed} {
		s := newSite(t)
		var properties string
		for _, name := range []string{"1.tar.gz", "2.tar.gz"} {
			properties = s.release(name, map[string]string{"x": name})
			s.write("kept.tar.gz", string(s.contents["/"+name]))
			s.step(status, "", 0, properties, place)
			s.step(model.Stable, "as declared", 0, properties, place)
		}
		if o := s.walk(engine.Apply, strings.Replace(properties, "2.tar", "1.tar", 1), place); o.Status != model.Failed {
			t.Errorf("%s: a forgotten checksum is %v: %s", place, o.Status, o.Reason)
		}
	}
}
