package library

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A folder has to work alone, so the two types of the firewall each have these files.
func TestTheFirewallTypesHaveTheSameCopies(t *testing.T) {
	for _, name := range []string{"run.sh", "firewall.py"} {
		var copies [2]string
		for i, folder := range []string{"ufw", "ufw_rule"} {
			text, err := os.ReadFile("types/" + folder + "/" + name)
			if err != nil {
				t.Fatal(err)
			}
			copies[i] = string(text)
		}
		if diff := cmp.Diff(copies[0], copies[1]); diff != "" {
			t.Errorf("%s differs:\n%s", name, diff)
		}
	}
}
