package journal

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// Releases before 0.12 stored the id of a command with the credentials of its URLs.
func TestStoredIDsAreReadWithoutCredentials(t *testing.T) {
	t.Parallel()
	const name, want = "git clone https://ci:password@h/a", "exec#git clone https://***@h/a"
	const id = "exec#" + name
	s := Store{Dir: t.TempDir(), Identity: "site"}
	declared := model.Declaration{ID: id, Name: name}
	report := model.Report{Resources: []model.ResourceReport{{Declaration: declared, Command: name}}}
	for path, content := range map[string]any{s.reportFile("r1"): report, s.Locate(holdFile): []string{id}} {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, marshal(t, content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	records, _, err := decode("journal", text(model.Record{Kind: model.RecordOwed, Run: "r1", ID: "exec#s", By: id}))
	if err != nil {
		t.Fatal(err)
	}
	for _, read := range [][]byte{marshal(t, records), marshal(t, s.ReadLastReport()), s.ReadHold()} {
		if !strings.Contains(string(read), want) || strings.Contains(string(read), "password") {
			t.Errorf("read %s", read)
		}
	}
}

func marshal(t *testing.T, v any) []byte {
	t.Helper()
	encoded, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}
