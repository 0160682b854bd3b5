//go:build unix

package provision_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// applyPolicies applies a reply with these further keys.
func (s *site) applyPolicies(keys string) *model.Result {
	s.Helper()
	s.answers(minimal(keys))
	return s.apply("")
}

func (s *site) wantBackup(name, text string) {
	s.Helper()
	got, err := os.ReadFile(filepath.Join(journal.BackupDir(s.path("state"), "r"), s.path(name)))
	if string(got) != text {
		s.Errorf("the backup of %s: %q, %v", name, got, err)
	}
}

func TestWhichPoliciesAReplyRemoves(t *testing.T) {
	const own = `, "action_policies": {"a.policy": "A"}, "opa_policies": {"a.rego": "R"}`
	byHand := func(name string, mode os.FileMode) func(*site) {
		return func(s *site) {
			s.must(os.RemoveAll(s.path("etc/policies/" + name)))
			s.must(os.Chmod(s.write("etc/policies/"+name, "by hand"), mode))
		}
	}
	putBack := func(s *site) { s.write("etc/policies/a.policy", "A") }
	loseState := func(s *site) { s.must(os.RemoveAll(s.path("state"))) }
	reply := func(keys string) func(*site) { return func(s *site) { s.applyPolicies(keys) } }
	for name, row := range map[string]struct {
		before  []func(*site)
		removed string // by an empty action_policies
	}{
		"settle's policy":                {[]func(*site){reply(own)}, "a.policy"},
		"not a foreign policy":           {[]func(*site){reply(own), byHand("b.policy", 0o400)}, "a.policy"},
		"not a policy replaced by hand":  {[]func(*site){reply(own), byHand("a.policy", 0o400)}, ""},
		"not a policy that was put back": {[]func(*site){reply(own), reply(`, "action_policies": {}`), putBack}, ""},
		"not after an empty map":         {[]func(*site){reply(`, "action_policies": {}`), byHand("b.policy", 0o400)}, ""},
		"not before the first apply":     {[]func(*site){byHand("b.policy", 0o400), reply("")}, ""},
		"after a reply without the key":  {[]func(*site){reply(own), reply(`, "opa_policies": {"a.rego": "S"}`)}, "a.policy"},
		"by its mode without a record":   {[]func(*site){reply(own), byHand("b.policy", 0o644), loseState}, "a.policy"},
		"once it is recorded again":      {[]func(*site){reply(own), loseState, reply(""), byHand("b.policy", 0o400)}, "a.policy"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			for _, step := range row.before {
				step(s)
			}
			o := s.applyPolicies(`, "action_policies": {}`)
			if row.removed == "" {
				s.want(o, model.Stable, "as the helper says")
				return
			}
			s.want(o, model.Changed, "policies/"+row.removed+" removed")
		})
	}
}

func TestOnlyAnUnrecordedPolicyGetsABackup(t *testing.T) {
	s := newSite(t)
	s.write("etc/policies/a.policy", "by hand")
	s.want(s.applyPolicies(`, "action_policies": {"a.policy": "A", "b.policy": "B", "c.policy": "C"}`), model.Changed, "policies/a.policy written…")
	s.want(s.applyPolicies(`, "action_policies": {"a.policy": "A", "b.policy": "B"}`), model.Changed, "policies/c.policy removed")
	s.wantBackup("etc/policies/a.policy", "by hand")
	s.wantBackup("etc/policies/c.policy", "")
	s.must(os.RemoveAll(s.path("state")))
	s.want(s.applyPolicies(`, "action_policies": {"a.policy": "A"}`), model.Changed, "policies/b.policy removed")
	s.wantBackup("etc/policies/b.policy", "B")
}

func TestAMapWithEntriesReplacesAllPoliciesOfItsKind(t *testing.T) {
	s := newSite(t)
	for _, name := range []string{"old.policy", "groups", "directory.policy/file", "rego/old.rego"} {
		s.write("etc/policies/"+name, "by hand")
	}
	s.must(os.Symlink("groups", s.path("etc/policies/link.policy")))
	const actions = `, "action_policies": {"a.policy": "A"}`
	s.want(s.applyPolicies(actions), model.Changed,
		"policies/a.policy written, policies/link.policy removed, policies/old.policy removed, server.conf written")
	s.wantBackup("etc/policies/old.policy", "by hand")
	s.want(s.applyPolicies(actions), model.Stable, "as the helper says")
	s.want(s.applyPolicies(`, "opa_policies": {"a.rego": ""}`), model.Changed, "policies/rego/old.rego removed")
	s.wantBackup("etc/policies/rego/old.rego", "by hand")
}

func TestEmptyPolicyGetsNoFile(t *testing.T) {
	s := newSite(t)
	s.want(s.applyPolicies(`, "action_policies": {"a.policy": "A", "b.policy": ""}`), model.Changed, "policies/a.policy written, server.conf written")
	s.want(s.applyPolicies(`, "action_policies": {"a.policy": "", "b.policy": ""}`), model.Changed, "policies/a.policy removed")
}

func TestNoteOnPoliciesThatAReplyLeavesInForce(t *testing.T) {
	s := newSite(t)
	s.wantOnly(s.applyPolicies(`, "action_policies": {"a.policy": "A"}`).Notes(), "")
	s.write("etc/policies/foreign.policy", "by hand")
	for _, keys := range []string{"", `, "action_policies": null`} {
		s.expectText(strings.Join(s.applyPolicies(keys).Notes(), "\n"),
			`the reply has no action_policies, so these policies stay in force: policies/a.policy; to remove them, let the helper return "action_policies": {}`)
	}
}

func TestPoliciesAwayFromTheConfigurationAreRefused(t *testing.T) {
	s := newSite(t)
	s.answers(fixture(t, "08-policies"))
	s.want(s.apply("config_file: other/server.conf"), model.Failed, "refusing to write the policies to …")
	s.want(s.apply("config_file: etc/other.conf"), model.Changed, "policies/rpcutil.policy written…")
}
