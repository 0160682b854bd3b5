package provision_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources"
)

// loadForHost loads a server with these properties as the controller does, without the host's facts and environment.
func (s *site) loadForHost(properties string) (d *model.Delegation, problems model.Problems) {
	s.Helper()
	types := resources.Types(resources.World{})
	at := slices.IndexFunc(types, func(t model.Type) bool { return t.Name == "provision" })
	decode := types[at].Decode
	types[at].Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		d = b.Delegation
		return spec
	}
	text := "- provision: [a: {helper_on: controller, " + properties + "}]"
	source := manifests.Source{
		Path: "m.yaml", Dir: s.dir, Bytes: []byte(text),
		Foreign: true,
	}
	problems = manifests.Read(source, types).Problems
	return d, problems
}

func TestWhatTheControllerHasToEvaluate(t *testing.T) {
	s := newSite(t)
	for _, row := range []struct{ name, properties, want string }{
		{"plain values", "identity: a", ""},
		{"an identity from the host", `identity: "${env.NAME}"`, "identity: with helper_on: controller your machine"},
		{"an environment", "environment: {A: b}", "environment: helper_on: controller excludes environment"},
		{"an environment from the host", `environment: {A: "${env.A}"}`, "helper_on: helper_on: controller excludes"},
		{"an inventory from the host", `inventory: {facts: {a: "${env.A}"}}`, "inventory: each host can choose"},
		{"an inventory with a fact", `inventory: {facts: {a: "${host.fqdn}"}}`, ""},
	} {
		d, problems := s.loadForHost("helper: ./helper, " + row.properties)
		got := ""
		for _, p := range slices.Concat(problems, d.Problems, d.Notes) {
			got += p.Property + ": " + p.Message
		}
		if !strings.HasPrefix(got, row.want) || row.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestFilesOfAHelperOnTheController(t *testing.T) {
	s := newSite(t)
	for helper, want := range map[string]string{
		"./helper":                    "DIR/helper",
		"/opt/bin/../helper":          "/opt/helper",
		"python3 bin/sign.py":         "DIR/bin/sign.py",
		"sign --key=ca.key /etc/a=b/": "DIR/ca.key /etc/a=b",
	} {
		d, _ := s.loadForHost("helper: " + helper)
		if got := strings.ReplaceAll(strings.Join(d.Programs, " "), s.dir, "DIR"); got != want {
			t.Errorf("%s: got %q, want %q", helper, got, want)
		}
	}
}

func TestPlanNotesWhatTheControllerLacks(t *testing.T) {
	const lacks = "the controller cannot find "
	s := newSite(t)
	s.script("true")
	for _, row := range []struct{ name, properties, want string }{
		{"nothing", "helper: sh ./helper", ""},
		{"the helper", "helper: ./none", "the controller cannot run the helper: "},
		{"the script of an interpreter", "helper: sh -e bin/sign", lacks + "the helper's script DIR/bin/sign;"},
		{"not another argument", "helper: ./helper log/new", ""},
		{"the public key", "helper: ./helper, features: [jwt], jwt_verify: none", lacks + "jwt_verify DIR/none;"},
		{"the signing key", "helper: ./helper, jwt_signing_key: none", lacks + "jwt_signing_key DIR/none;"},
		{"a key below a file", "helper: ./helper, jwt_signing_key: helper/key", "the controller cannot read jwt_sign"},
		{"a pause", "helper: ./helper, pause_file: helper", "provisioning is paused on the controller"},
	} {
		d, problems := s.loadForHost(row.properties)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		got := strings.ReplaceAll(strings.Join(d.ListNotes(newController(true)), "\n"), s.dir, "DIR")
		if !strings.HasPrefix(got, row.want) || row.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
		if notes := d.ListNotes(newController(false)); len(notes) > 0 {
			t.Errorf("%s: an apply has the notes %q", row.name, notes)
		}
	}
}

// A timer on the host, or a fleet, applies the manifest without a controller.
func TestRunWithoutAController(t *testing.T) {
	const day = 24 * time.Hour
	for _, row := range []struct {
		name            string
		age             time.Duration // of a certificate for 300 days; 0 for a server without files
		status          model.Status
		reason, warning string
	}{
		{"a new server", 0, model.WouldRun, "would be deferred: its helper runs on the controller…", ""},
		{"an enrolled server", day, model.Stable, "it is configured…", ""},
		{"an old certificate", 250 * day, model.Stable, "it is configured…", "certificate.pem is due for renewal"},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newSite(t)
			if row.age > 0 {
				how := newSigning(t)
				how.Age = row.age
				s.signs(how)
				s.want(s.apply("features: [pki]"), model.Changed, "…")
			}
			world := resources.World{LacksController: true}
			m, problems := load(s.dir, s.manifest(onController+"features: [pki]"), world)
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			opts := engine.Options{Act: engine.Preview, Journal: engine.NoJournal{}, Now: time.Now}
			results, err := engine.Run(t.Context(), &model.Plan{Manifest: m}, opts)
			s.must(err)
			s.want(&results[0], row.status, row.reason)
			got := strings.Join(results[0].Warnings(), "\n")
			if !strings.Contains(got, row.warning) || row.warning == "" && got != "" {
				t.Errorf("warnings %q, want %q", got, row.warning)
			}
		})
	}
}
