package migrate_test

import (
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/migrate"
)

// A row that names a release has bytes from its recording in testdata/releases. The holds are shortened.

func TestIDs(t *testing.T) {
	for text, want := range map[string]string{ // "" means unchanged
		`{"id":"exec#a \"db://u:p@h\" \u003ef"}`:    `{"id":"exec#a \"db://***@h\" \u003ef"}`,
		`{"exec#a db://u:p@h":["exec#db://u:p@h"]}`: `{"exec#a db://***@h":["exec#db://***@h"]}`,
		`{"id":"exec#a db://***@h"}`:                "",
		`{"id":"exec#a","undo":"b db://u:p@h"}`:     "",
		`{"text":"require: \"exec#db://u:p@h\""}`:   "",
	} {
		if got := string(migrate.IDs([]byte(text))); got != cmp.Or(want, text) {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestReportTexts(t *testing.T) {
	const command, want = "git clone https://ci:password@h/a", "git clone https://***@h/a"
	row := model.ResourceReport{Name: command, Command: command}
	report := model.Report{Resources: []model.ResourceReport{row}, Undo: &model.UndoReport{Resources: []model.ResourceReport{row}}}
	migrate.ReportTexts(&report)
	for _, got := range []model.ResourceReport{report.Resources[0], report.Undo.Resources[0]} {
		if got.Name != want || got.Command != want {
			t.Errorf("the name is %q, and the command %q", got.Name, got.Command)
		}
	}
}

func TestInputs(t *testing.T) {
	const (
		digest  = "\x8a\x88<\xa2\x89\xd2G\xfc\xc9\xda\xd1\x00\xb5\x9e\x0f\xec\x00\x00\x00\x00\x00"
		build   = "3\x16c0oN6iiEBkaX8sX62nDogg\x06source" + digest
		release = "0\x16Th5ZlSBO6XCO2GihKlBFow\x03app" + digest
		stored  = "settle inputs 1\n\xe1#f\xa3\x0aexec#build" + build + "\x0cexec#release" + release
	)
	file := func(version, body string) string {
		return string(binary.BigEndian.AppendUint32([]byte("settle inputs "+version+"\n"), crc32.ChecksumIEEE([]byte(body)))) + body
	}
	current := file("2", "\x02\x00\x0aexec#build\x00"+build+"\x0cexec#release\x00"+release)
	for _, c := range []struct{ name, stored, want string }{
		{"0.8", stored, current},
		{"the current version", current, current},
		{"no entry", file("1", ""), file("2", "\x00\x00")},
		{"a password in an id", file("1", "\x11exec#a db://u:p@h\x01v"), file("2", "\x01\x00\x11exec#a db://***@h\x00\x01v")},
		{
			"a password before the suffix of a key",
			file("1", "\x22exec#a db://h?password=p\x00generates\x01v"),
			file("2", "\x01\x00\x24exec#a db://h?password=***\x00generates\x00\x01v"),
		},
		{"a wrong checksum", stored + "\x00\x00", ""},
		{"no checksum", "settle inputs 1\n\xe1", ""},
		{"a key without a value", file("1", "\x01k"), ""},
		{"a length beyond the end", file("1", "\x01k\x09v"), ""},
		{"no file", "", ""},
	} {
		if got := string(migrate.Inputs([]byte(c.stored))); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestHolds(t *testing.T) {
	const single = `{"run":"20261230T123051Z-jcan32","record":"00000002_20261230T123051Z-jcan32.open","changes":{"file#conf":"7e1f3ca3"},` +
		`"cause":{"worse":["check:site"],"connected":["file#conf","exec#reload"]}}`
	for _, c := range []struct{ name, stored, want string }{ // "" means unchanged
		{"0.5, a single hold", single, `{"run":"","record":"","holds":[` + single + `]}`},
		{"0.7, a list in the merged hold", `{"run":"20270101T202515Z-qat5xv","changes":{"file#mail":"","file#web":""},` +
			`"holds":[{"run":"20270101T202515Z-639kgp"},{"run":"20270101T202515Z-qat5xv"}]}`, ""},
		{"0.12", `{"run":"","record":"","holds":[{"run":"20270108T184059Z-ab9fqj"}]}`, ""},
		{"a truncated file", single[:40], ""},
		{"no file", "", ""},
	} {
		if got := string(migrate.Holds([]byte(c.stored))); got != cmp.Or(c.want, c.stored) {
			t.Errorf("%s: got %s", c.name, got)
		}
	}
}

func TestChoriaConfig(t *testing.T) {
	const first = "# written by settle from what the helper answers; changes made here are lost\n"
	for text, want := range map[string]string{ // "" means unchanged
		first + "identity = web1\n": "# new\nidentity = web1\n",
		"# new\nidentity = web1\n":  "",
		"# by hand\n" + first:       "",
	} {
		if got := migrate.ChoriaConfig(text, "# new\n"); got != cmp.Or(want, text) {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}

// An idle apply passes each file through these functions.
func TestCurrentDataIsNeitherParsedNorCopied(t *testing.T) {
	holds, inputs := []byte(`{"run":"","record":"","holds":[{"changes":{"exec#a":""}}]}`), []byte("settle inputs 2\n1234")
	if n := testing.AllocsPerRun(1, func() { migrate.Holds(migrate.IDs(holds)); migrate.Inputs(inputs) }); n > 0 {
		t.Errorf("the conversions allocate %v times", n)
	}
}
