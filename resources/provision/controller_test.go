package provision_test

import (
	"context"
	stded25519 "crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources"
)

const onController = "helper_on: controller\ntimeout: 1m\n"

// delegate loads the manifest as the controller does.
func (s *site) delegate(properties string) (d *model.Delegation) {
	s.Helper()
	types := resources.Types(resources.World{})
	for i, t := range types {
		types[i].Decode = func(b *model.Body) model.Spec {
			defer func() { d = b.Delegation }()
			return t.Decode(b)
		}
	}
	src := manifests.Source{Path: "m.yaml", Dir: s.dir, Identity: s.path("m.yaml"), Bytes: []byte(s.manifest(onController + properties))}
	if _, problems, _ := manifests.Load(src, types); len(problems) > 0 {
		s.Fatal(problems)
	}
	return d
}

func newController(isPlan bool) model.Controller {
	return model.Controller{Environ: os.Environ(), IsPlan: isPlan, Localize: func(path string) string { return path }}
}

// runAsHost runs a host whose own load has the given properties. It returns the result, and the token that the host got.
func (s *site) runAsHost(d *model.Delegation, properties string, isPlan bool) (*model.Result, string) {
	s.Helper()
	var got struct{ Token string }
	ask := func(ctx context.Context, _ string, request []byte) ([]byte, error) {
		response, _ := d.Serve(ctx, newController(isPlan), request)
		return response, json.Unmarshal(response, &got)
	}
	m, problems := load(s.dir, s.manifest(onController+properties), resources.World{Run: "r", AskController: ask})
	if len(problems) > 0 {
		s.Fatal(problems)
	}
	o := engine.Options{Act: engine.Apply, Journal: engine.NoJournal{}, Now: time.Now, AskHelpers: isPlan}
	if isPlan {
		o.Act = engine.Preview
	}
	results, err := engine.Run(s.Context(), &model.Plan{Manifest: m, Memory: model.Replay(nil)}, o)
	s.must(err)
	return &results[0], got.Token
}

// installCSR gives the host a key, and a request for its identity with the further content of template.
func (s *site) installCSR(template x509.CertificateRequest) {
	s.Helper()
	_, key, err := stded25519.GenerateKey(nil)
	s.must(err)
	template.Subject.CommonName = identity
	csr, err := x509.CreateCertificateRequest(rand.Reader, &template, key)
	s.must(err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	s.must(err)
	s.write("etc/ssl/csr.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: csr})))
	s.write("etc/ssl/private.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})))
}

func TestControllerRefusesBeforeTheHelperRuns(t *testing.T) {
	const pki = "features: [pki]"
	isCA := []pkix.Extension{{Id: []int{2, 5, 29, 19}, Value: []byte{0x30, 3, 1, 1, 0xff}}}
	for name, row := range map[string]struct {
		controller, host, want string
		csr                    x509.CertificateRequest
	}{
		"another identity":   {host: "identity: other.example.net", want: `requests the identity "other.example.net"`},
		"other features":     {host: pki, want: "other features"},
		"further names":      {pki, pki, "and nothing else", x509.CertificateRequest{DNSNames: []string{"other.example.net"}}},
		"a longer subject":   {pki, pki, "and nothing else", x509.CertificateRequest{Subject: pkix.Name{Organization: []string{"admins"}}}},
		"CA:TRUE":            {pki, pki, "and nothing else", x509.CertificateRequest{ExtraExtensions: isCA}},
		"a denied name":      {controller: pki + "\ncert_deny_list: [node1]", host: pki, want: "cert_deny_list has"},
		"a foreign token":    {controller: ed25519, host: strings.Replace(ed25519, "provisioning.jwt", "foreign.jwt", 1), want: "verify the provisioning token of the host"},
		"an oversized input": {host: "inventory_file: large.json", want: "larger than 4 MiB"},
		"a pause":            {controller: "pause_file: reply.json", want: "provisioning is paused"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			newIssuer(s)
			_, foreign := newKey(t)
			s.write("foreign.jwt", provisioningToken(t, foreign, day))
			s.write("large.json", `{"large": "`+strings.Repeat("x", 4<<20)+`"}`)
			s.installCSR(row.csr)
			s.answers(minimal(""))
			o, _ := s.runAsHost(s.delegate(row.controller), row.host, false)
			if o.Status != model.Failed || !strings.Contains(o.Reason, row.want) {
				t.Errorf("%s: %s", o.Status, o.Reason)
			}
			if _, err := os.Stat(s.path("input.json")); err == nil {
				t.Error("the helper has run")
			}
		})
	}
}

func TestWhenTheControllerSigns(t *testing.T) {
	const upgrades = "features: [ed25519, upgrades]\nversion_command: echo 1\non_upgrade: 'false'\n" +
		"jwt: provisioning.jwt\njwt_verify: issuer.public\njwt_signing_key: issuer.seed"
	for name, row := range map[string]struct {
		properties, reply, reason string
		isPlan, signs             bool
	}{
		"an apply":            {ed25519, minimal(""), "server.jwt written", false, true},
		"a plan":              {ed25519, minimal(""), "server.jwt written", true, false},
		"defer":               {ed25519, minimal(`, "defer": true`), "deferred", false, false},
		"shutdown":            {ed25519, minimal(`, "shutdown": true`), "shut down", false, false},
		"a refused reply":     {ed25519, "{}", "the reply is invalid", false, false},
		"sensitive":           {ed25519 + "\nsensitive: true", "{}", "its answer is refused", false, false},
		"an upgrade":          {upgrades, `{"upgrade": "2"}`, "on_upgrade false", false, false},
		"an optional upgrade": {upgrades + "\nupgrade_optional: true", minimal(`, "upgrade": "2"`), "server.jwt written", false, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			newIssuer(s)
			s.answers(row.reply)
			o, token := s.runAsHost(s.delegate(row.properties), row.properties, row.isPlan)
			if !strings.Contains(o.Reason, row.reason) || strings.Contains(token, ".") != row.signs {
				t.Errorf("%s; the host got the token %q", o.Reason, token)
			}
		})
	}
}

func TestControllerUsesItsOwnInventoryAndSigner(t *testing.T) {
	s := newSite(t)
	newIssuer(s)
	s.writeSigner(day)
	s.answers(minimal(""))
	d := s.delegate(chained + "\ninventory: {role: web}")
	s.runAsHost(d, chained+"\ninventory: {role: admin}", false)
	if input := s.read("input.json"); !strings.Contains(input, `\"role\":\"web\"`) {
		t.Errorf("the helper got %s", input)
	}
	if notes := d.ListNotes(newController(false)); len(notes) != 1 || !strings.HasPrefix(notes[0], "jwt_signing_token expires on") {
		t.Errorf("notes %q", notes)
	}
}
