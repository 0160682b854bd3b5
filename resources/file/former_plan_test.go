//go:build unix

package file_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestSavedPlanThatShowedAKeyHolds(t *testing.T) {
	dir := t.TempDir()
	path := dir + "/key"
	diff := fmt.Sprintf("--- %s\n+++ %[1]s\n@@ -1 +1 @@\n-old PRIVATE KEY-----\n+new\n", path)
	planned := map[string]model.SavedDecision{"file#key": {Status: model.WouldRun, Diff: fmt.Sprintf("%x", sha256.Sum256([]byte(diff)))}}
	err := os.WriteFile(path, []byte("old PRIVATE KEY-----\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	o := walk(t, dir, `- file: [key: {path: `+path+`, content: "new\n"}]`, engine.Hold(planned, func(sum string) string { return sum }))[0]
	if o.Status != model.Changed || strings.Contains(o.Diff, "PRIVATE") {
		t.Errorf("the file is %v, with the diff %q", o.Status, o.Diff)
	}
}
