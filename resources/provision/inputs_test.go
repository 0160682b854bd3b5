//go:build unix

package provision_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	lib "github.com/choria-io/tokens"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/resources"
	"github.com/settle-cm/settle/resources/provision"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// loadSpecs loads the site's provision and an exec.
func (s *site) loadSpecs(properties string, w resources.World) (server, command model.Spec) {
	s.Helper()
	m, problems := load(s.dir, s.manifest(properties)+"  - exec: [other: {}]\n", w)
	if len(problems) > 0 {
		s.Fatal(problems)
	}
	return m.Resources[0].Spec, m.Resources[1].Spec
}

func TestPrepareReturnsTheInputAndWritesNothing(t *testing.T) {
	s := newSite(t)
	newIssuer(s)
	server, command := s.loadSpecs(ed25519, resources.World{})
	text, err := provision.Prepare(t.Context(), &model.Resource{Spec: server})
	if err != nil {
		t.Fatal(err)
	}
	if in, err := contract.ParseInput(text); err != nil || in.Identity != identity || in.Ed25519 == nil || in.JWT == nil {
		t.Errorf("input %s, error %v", text, err)
	}
	if _, err := os.Stat(s.path("state")); err == nil || s.tree() != "" {
		t.Error("a key was stored")
	}
	if _, err := provision.Prepare(t.Context(), &model.Resource{Spec: command}); err == nil {
		t.Error("Prepare accepts an exec resource")
	}
	if _, ok := provision.Site(&model.Resource{Spec: command}); ok {
		t.Error("Site accepts an exec resource")
	}
}

func TestAProvisionWithInheritedGuardsHasASiteAndAnInput(t *testing.T) {
	s := newSite(t)
	newIssuer(s)
	server, _ := s.loadSpecs(ed25519, resources.World{})
	r := &model.Resource{Spec: server, Guards: &model.GuardSet{Inherited: [][]*model.InstanceGuard{{{}}}}}
	if !r.IsGuarded() {
		t.Fatal("the resource is not guarded")
	}
	if _, err := provision.Prepare(t.Context(), r); err != nil {
		t.Error(err)
	}
	counts := map[string]provision.Counts{}
	m := &model.Manifest{Resources: []model.Resource{*r}}
	provision.Count(counts, m, []model.Result{{Status: model.Failed, Acted: true}})
	if site, ok := provision.Site(r); !ok || counts[site].Failures != 1 {
		t.Errorf("site %q, %v, counts %v; want one failure", site, ok, counts)
	}
}

func TestDenyListStopsACertificateRequest(t *testing.T) {
	for name, pattern := range map[string]string{"a plain expression": `^node1\.`, "an expression between slashes, as in Choria": `/^node1\./`} {
		t.Run(name, func(t *testing.T) {
			server, _ := newSite(t).loadSpecs("features: [pki]\ncert_deny_list: ['"+pattern+"']", resources.World{})
			if _, err := provision.Prepare(t.Context(), &model.Resource{Spec: server}); err == nil ||
				!strings.Contains(err.Error(), "no certificate is requested") {
				t.Errorf("error %v", err)
			}
		})
	}
}

func TestServerFilesInTheStateDirectoryAreRefused(t *testing.T) {
	s := newSite(t)
	for _, property := range []string{"config_file", "ssldir"} {
		_, problems := load(s.dir, s.manifest(property+": state/x"), resources.World{})
		if len(problems) != 1 || problems[0].Property != property || !strings.Contains(problems[0].Message, "in the state directory") {
			t.Errorf("%s: %v", property, problems)
		}
	}
}

func TestSecretsOfTheManifestAndOfTheTokenAreBothRedacted(t *testing.T) {
	s := newSite(t)
	newIssuer(s) // its provisioning.jwt contains the secret "toomanysecrets"
	s.script("cat >/dev/null; echo hunter2 toomanysecrets >&2; exit 1")
	redactor, _ := secret.New([]string{"hunter2"})
	server, _ := s.loadSpecs("features: [jwt]\njwt_verify: issuer.public\njwt: provisioning.jwt", resources.World{Redact: redactor.Stream})
	if effect, err := server.Run(t.Context(), model.Stage{}); err == nil || effect.Output != "*** ***\n" {
		t.Errorf("output %q, error %v", effect.Output, err)
	}
}

func TestSensitiveProvisionHidesTheOutputOfItsCommands(t *testing.T) {
	s := newSite(t)
	o := s.apply("sensitive: true\nversion_command: sh -c 'echo hunter2 >&2; exit 3'")
	s.want(o, model.Failed, "version_command ***: exited 3")
	if output := o.Output + strings.Join(s.heard, "\n"); strings.Contains(output, "hunter2") {
		t.Errorf("the output is shown: %q", output)
	}
}

func TestServerKeepsItsKeyAcrossRunsAndGetsTheClaimsOfTheReply(t *testing.T) {
	s := newSite(t)
	issuer := newIssuer(s)
	publicKey := func() string {
		in, err := contract.ParseInput([]byte(s.read("input.json")))
		if err != nil {
			t.Fatal(err)
		}
		return in.Ed25519.PublicKey
	}
	s.answers(fixture(t, "05-defer"))
	s.apply(ed25519)
	deferred := publicKey()

	s.answers(minimal(`, "server_claims": {"collectives": ["eu", "all"]}`))
	s.want(s.apply(ed25519+"\njwt_signing_token: gone.jwt"), model.Failed, "read jwt_signing_token: …")
	s.want(s.apply(ed25519), model.Changed, "server.seed written, …")
	if publicKey() != deferred {
		t.Error("the helper got another key after its deferral")
	}
	if claims, err := lib.ParseServerToken(s.read("etc/server.jwt"), decodeHex(t, issuer.public)); err != nil || strings.Join(claims.Collectives, " ") != "eu all" {
		t.Errorf("claims %+v, error %v", claims, err)
	}

	s.write("etc/server.seed", s.read("etc/server.seed")+"\n") // as an editor leaves it
	s.want(s.apply(ed25519), model.Stable, "as the helper says")
}

func TestTryRedactsAPrivateKeyInTheReply(t *testing.T) {
	how := newSigning(t)
	key, err := contract.ParseKey(how.CAKey)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := how.sign(key.Public(), identity)
	if err != nil {
		t.Fatal(err)
	}
	reply := minimal(fmt.Sprintf(`, "key": %q, "certificate": %q, "ca": %q, "ssldir": "/etc/choria/ssl"`, how.CAKey, certificate, how.CACert))
	trial, err := provision.Try(&contract.Input{Identity: identity}, []byte(reply), false, time.Now())
	if err != nil || len(trial.Files) == 0 {
		t.Fatalf("%+v, %v", trial, err)
	}
	if first := trial.Files[0]; first.Path != "/etc/choria/ssl/private.pem" || first.Text != "***" {
		t.Errorf("the first file is %+v", first)
	}
}
