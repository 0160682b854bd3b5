package provision_test

import (
	stded25519 "crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	lib "github.com/choria-io/tokens"

	"github.com/settle-cm/settle/model"
)

const day = 24 * time.Hour

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// wantNote checks whether a note of the result contains part.
func (s *site) wantNote(o *model.Result, part string, want bool) {
	s.Helper()
	if o.Status == model.Failed || strings.Contains(strings.Join(o.Notes(), "\n"), part) != want {
		s.Errorf("%s: notes %q; want a note with %q: %v", o.Reason, o.Notes(), part, want)
	}
}

// answersWithKey makes the helper return a new key and a certificate for name, in the directory "named".
func (s *site) answersWithKey(name string) {
	s.Helper()
	public, private, err := stded25519.GenerateKey(nil)
	s.must(err)
	der, err := x509.MarshalPKCS8PrivateKey(private)
	s.must(err)
	ca := newSigning(s.T)
	cert, err := ca.sign(public, name)
	s.must(err)
	key := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	s.answers(minimal(fmt.Sprintf(`, "key": %q, "certificate": %q, "ca": %q, "ssldir": %q`, key, cert, ca.CACert, s.path("named"))))
}

func TestKeyOutsideTheDeclaredSSLDir(t *testing.T) {
	s := newSite(t)
	s.write("named/private.pem", "of another server")
	s.answersWithKey(identity)
	s.want(s.apply("ssldir: own"), model.Failed, "refusing to overwrite "+s.path("named/private.pem")+"…")
	if s.read("named/private.pem") != "of another server" || s.tree() != "" {
		t.Fatal("the refused reply has changed files")
	}
	s.must(os.Remove(s.path("named/private.pem")))
	for _, name := range []string{"first.example.net", "renamed.example.net", identity} {
		s.answersWithKey(name)
		s.want(s.apply("ssldir: own\nidentity: "+name), model.Changed, "…")
	}
	s.must(os.RemoveAll(s.path("state"))) // settle 0.8 kept no record
	s.answersWithKey(identity)
	s.want(s.apply("ssldir: own"), model.Changed, "…")
}

// writeSigner writes signer.seed, and the token with which the issuer lets that key sign.
func (s *site) writeSigner(validity time.Duration) {
	s.Helper()
	public, seed := newKey(s.T)
	claims, err := lib.NewClientIDClaims("signer", nil, "choria", nil, "", "", validity, nil, decodeHex(s.T, public))
	s.must(err)
	s.must(claims.AddOrgIssuerData(s.readIssuerKey()))
	token, err := lib.SignToken(claims, s.readIssuerKey())
	s.must(err)
	s.write("signer.seed", seed)
	s.write("signer.jwt", token)
}

func (s *site) readIssuerKey() stded25519.PrivateKey {
	return stded25519.NewKeyFromSeed(decodeHex(s.T, strings.TrimSpace(s.read("issuer.seed"))))
}

const (
	unchained = "features: [ed25519]\njwt: provisioning.jwt\njwt_verify: issuer.public\njwt_signing_key: signer.seed"
	chained   = unchained + "\njwt_signing_token: signer.jwt"
)

func TestSignerThatTheIssuerRefuses(t *testing.T) {
	s := newSite(t)
	s.answers(fmt.Sprintf(`{"configuration": {"plugin.security.issuer.names": "choria", "plugin.security.issuer.choria.public": %q}}`, newIssuer(s).public))
	s.writeSigner(400 * day)
	s.wantNote(s.apply(unchained), "a broker will refuse", true)
	s.wantNote(s.apply(unchained), "or correct that public key in the helper", true)
	for _, right := range []string{ed25519, chained} {
		s.wantNote(s.apply(right), "a broker will refuse", false)
		valid := s.read("etc/server.jwt")
		s.want(s.apply(unchained), model.Failed, "refusing to replace a valid server.jwt…")
		if s.read("etc/server.jwt") != valid {
			t.Error("the token was replaced")
		}
	}
}

func TestNotesBeforeTokensExpire(t *testing.T) {
	s := newSite(t)
	newIssuer(s)
	s.answers(minimal(""))
	for validity, want := range map[time.Duration]bool{29 * day: true, 31 * day: false} {
		s.writeSigner(validity)
		s.write("provisioning.jwt", provisioningToken(t, strings.TrimSpace(s.read("issuer.seed")), validity))
		o := s.apply(chained)
		s.wantNote(o, "provisioning.jwt expires on", want)
		s.wantNote(o, "jwt_signing_token expires on", want)
	}
}

func TestNoteOnTheFactsOfTheToken(t *testing.T) {
	s := newSite(t)
	newIssuer(s)
	s.answers(minimal(""))
	claims, err := lib.NewProvisioningClaims(true, true, "secret", "", "", []string{"nats://broker:4222"}, "", "", "/etc/facts.json", "", "", day)
	s.must(err)
	token, err := lib.SignToken(claims, s.readIssuerKey())
	s.must(err)
	s.write("provisioning.jwt", token)
	s.wantNote(s.apply(ed25519+"\n# no inventory"), `"/etc/facts.json"`, true)
	s.wantNote(s.apply(ed25519), "inventory_file", false)
}

func TestVersionOnStandardError(t *testing.T) {
	s := newSite(t)
	s.answers(minimal(""))
	for _, script := range []string{"echo 0.30.2 >&2", "echo 0.30.2; echo deprecated >&2"} {
		s.apply("version_command: [sh, -c, '" + script + "']")
		if input := s.read("input.json"); !strings.Contains(input, `\"version\":\"0.30.2\"`) {
			t.Errorf("%s: %s", script, input)
		}
	}
	s.want(s.apply("version_command: [sh, -c, 'echo 1 >&2; exit 1']"), model.Failed, "version_command…")
}

func TestLaterOwnerGetsOnlyClosedDirectories(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	s := newSite(t)
	how := newSigning(t)
	how.Reply = map[string]any{"action_policies": map[string]string{"a.policy": "a"}, "opa_policies": map[string]string{"a.rego": "a"}}
	s.signs(how)
	s.apply("features: [pki]")
	s.must(os.Chmod(s.path("etc"), 0o700))
	s.must(os.Chmod(s.path("etc/policies/rego"), 0o755))
	var given []string
	for change := range strings.SplitSeq(s.apply("features: [pki]\nowner: nobody").Reason, ", ") {
		if dir, ok := strings.CutSuffix(change, " owner set"); ok {
			given = append(given, dir)
		}
	}
	if strings.Join(given, " ") != "ssl policies" {
		t.Errorf("the owner got %q", given)
	}
	s.want(s.apply("features: [pki]\nowner: nobody"), model.Stable, "as the helper says")
}

func TestGuardsGetTheEnvironment(t *testing.T) {
	s := newSite(t)
	s.answers(minimal(""))
	s.want(s.apply("environment: {CHORIA_SITE: london}\nonlyif: printenv CHORIA_SITE"), model.Changed, "server.conf written")
}
