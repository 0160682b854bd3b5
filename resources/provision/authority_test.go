//go:build unix

package provision_test

import (
	"cmp"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
)

const withPKI = "features: [pki]\ntimeout: 1m"

// reissue returns a CA with the name and key of ca, which issuer has signed and which expires after left.
func (s *site) reissue(ca, issuer signing, left time.Duration) signing {
	s.Helper()
	cert, err := x509.ParseCertificate(block(ca.CACert))
	s.must(err)
	parent, err := x509.ParseCertificate(block(issuer.CACert))
	s.must(err)
	key, err := x509.ParseECPrivateKey(block(issuer.CAKey))
	s.must(err)
	cert.NotAfter = time.Now().Add(left)
	der, err := x509.CreateCertificate(rand.Reader, cert, parent, cert.PublicKey, key)
	s.must(err)
	ca.CACert = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return ca
}

// enroll installs a key, its certificate from ca, and ca.
func (s *site) enroll(ca signing) {
	s.Helper()
	s.installCSR(x509.CertificateRequest{})
	csr, err := x509.ParseCertificateRequest(block(s.read("etc/ssl/csr.pem")))
	s.must(err)
	cert, err := ca.sign(csr.PublicKey, identity)
	s.must(err)
	s.write("etc/ssl/certificate.pem", cert)
	s.write("etc/ssl/ca.pem", ca.CACert)
}

// wantOnly checks that texts has one item, which contains part. If part is "", texts must be empty.
func (s *site) wantOnly(texts []string, part string) {
	s.Helper()
	if len(texts) != min(1, len(part)) || !strings.Contains(strings.Join(texts, ""), part) {
		s.Errorf("got %q, want %q", texts, part)
	}
}

// joinCAs returns a CA that signs as first, and whose ca also contains second.
func joinCAs(first, second signing) signing {
	first.CACert += second.CACert
	return first
}

func TestExpiryOfTheCA(t *testing.T) {
	s, ca, other := newSite(t), newSigning(t), newSigning(t)
	later, soon, expired := s.reissue(ca, ca, 31*day), s.reissue(ca, ca, 29*day), s.reissue(ca, ca, -day)
	deferring, expiredDeferring := ca, expired
	deferring.Defer, expiredDeferring.Defer = true, true
	for name, row := range map[string]struct {
		installed, returned    signing
		note, warning, failure string
	}{
		"in 31 days":                   {later, later, "", "", ""},
		"in 29 days":                   {soon, soon, "expires on", "", ""},
		"a new ca that expires soon":   {ca, soon, "expires on", "", ""},
		"while the helper defers":      {soon, deferring, "expires on", "", ""},
		"yesterday":                    {expired, expired, "", "", "the CA of the server's certificate expired on"},
		"yesterday, while it defers":   {expired, expiredDeferring, "", "expired on", ""},
		"the run that renews it":       {expired, ca, "", "", ""},
		"beside its renewal":           {ca, joinCAs(soon, ca), "", "", ""},
		"beside an unused, expired CA": {other, joinCAs(other, expired), "", "", ""},
		"beside an unused, valid CA":   {soon, joinCAs(soon, other), "expires on", "", ""},
		"a new ca that has expired":    {ca, expired, "", "", "refusing to install the reply's ca"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.enroll(row.installed)
			s.signs(row.returned)
			for _, o := range []*model.Result{s.walkWith(engine.Preview, s.manifest(withPKI), true), s.apply(withPKI)} {
				s.wantOnly(o.Notes(), row.note)
				s.wantOnly(o.Warnings(), row.warning)
				s.wantOnly(o.Once(), row.note+row.warning)
				if (o.Status == model.Failed) != (row.failure != "") || !strings.Contains(o.Reason, row.failure) {
					t.Errorf("%s: %s", o.Status, o.Reason)
				}
			}
			if row.failure != "" && s.read("etc/ssl/ca.pem") != row.installed.CACert {
				t.Error("the ca was replaced")
			}
		})
	}
}

func TestExpiryOfAChainWithoutTheHelper(t *testing.T) {
	for name, row := range map[string]struct {
		act                engine.Act
		properties         string
		root, intermediate time.Duration
		note               string
	}{
		"the root":         {engine.Preview, withPKI, day, 99 * day, "expires on"},
		"the intermediate": {engine.Preview, withPKI, 99 * day, day, "expires on"},
		"neither":          {engine.Preview, withPKI, 99 * day, 99 * day, ""},
		"with creates":     {engine.Apply, withPKI + "\ncreates: etc/ssl/ca.pem", day, day, "expires on"},
		"no longer pki":    {engine.Preview, "", day, day, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s, root := newSite(t), newSigning(t)
			intermediate := s.reissue(newSigning(t), root, row.intermediate)
			s.enroll(intermediate)
			s.write("etc/ssl/certificate.pem", s.read("etc/ssl/certificate.pem")+intermediate.CACert)
			s.write("etc/ssl/ca.pem", s.reissue(root, root, row.root).CACert)
			s.script("exit 1")
			s.wantOnly(s.walk(row.act, s.manifest(row.properties)).Notes(), row.note)
		})
	}
}

func TestReplacingAnExpiredCAGetsNoNote(t *testing.T) {
	s, ca := newSite(t), newSigning(t)
	s.enroll(ca)
	s.write("etc/ssl/ca.pem", s.reissue(ca, ca, -day).CACert)
	s.signs(newSigning(t))
	if o := s.apply(withPKI); o.Status != model.Changed || len(o.Notes()) > 0 {
		t.Errorf("%s, with the notes %q", o.Status, o.Notes())
	}
}

func TestWhatIsBackedUpAndReportedUnderQuiet(t *testing.T) {
	ca, other := newSigning(t), newSigning(t)
	lapsed, withKey := ca, other
	lapsed.Age = lapsed.Validity + day
	s := newSite(t)
	s.enroll(other)
	withKey.Reply = map[string]any{"key": s.read("etc/ssl/private.pem"), "certificate": s.read("etc/ssl/certificate.pem")}
	mixedUp := other
	mixedUp.Reply = map[string]any{"ca": ca.CACert}
	for name, row := range map[string]struct {
		installed, returned signing
		alert, kept         string
	}{
		"another CA":                  {ca, other, "does not trust the installed certificate", "ssl/ca.pem ssl/certificate.pem"},
		"another CA and key":          {ca, withKey, "does not trust", "ssl/ca.pem ssl/certificate.pem ssl/private.pem"},
		"another signer after expiry": {lapsed, mixedUp, "", ""},
		"both CAs":                    {ca, joinCAs(other, ca), "", ""},
		"a renewed CA":                {ca, s.reissue(ca, ca, 99*day), "", ""},
		"an expired certificate":      {lapsed, other, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.enroll(row.installed)
			s.signs(row.returned)
			previous := map[string]string{}
			for file := range strings.FieldsSeq(row.kept) {
				previous[file] = s.read("etc/" + file)
			}
			for _, o := range []*model.Result{s.walkWith(engine.Preview, s.manifest(withPKI), true), s.apply(withPKI)} {
				s.wantOnly(o.Notes(), row.alert)
				s.wantOnly(o.Alerts(), row.alert)
			}
			backup := filepath.Join(journal.BackupDir(s.path("state"), "r"), s.path("etc"))
			if kept, _ := filepath.Glob(backup + "/*/*"); len(kept) != len(previous) {
				t.Errorf("the backup has %q", kept)
			}
			for file, want := range previous {
				if got, err := os.ReadFile(filepath.Join(backup, file)); string(got) != want {
					t.Errorf("the backup of %s: %q, %v", file, got, err)
				}
			}
			if s.read("etc/ssl/ca.pem") != cmp.Or(row.returned.Reply["ca"], any(row.returned.CACert)) {
				t.Error("the new ca is not installed")
			}
		})
	}
}

func TestUntrustedCertificateDoesNotReplaceAWorkingOne(t *testing.T) {
	ca := newSigning(t)
	for name, returnedCA := range map[string]string{"the installed ca": ca.CACert, "a third ca": newSigning(t).CACert} {
		t.Run(name, func(t *testing.T) {
			s, mixedUp := newSite(t), newSigning(t)
			mixedUp.Reply = map[string]any{"ca": returnedCA}
			s.enroll(ca)
			s.signs(mixedUp)
			before := s.read("etc/ssl/certificate.pem") + s.read("etc/ssl/ca.pem")
			for _, o := range []*model.Result{s.planWithHelper(withPKI), s.apply(withPKI)} {
				s.want(o, model.Failed, "refusing to replace working credentials…")
			}
			if s.read("etc/ssl/certificate.pem")+s.read("etc/ssl/ca.pem") != before {
				t.Error("the credentials were replaced")
			}
		})
	}
}

func TestReplyWithoutACertificate(t *testing.T) {
	ca := newSigning(t)
	for name, row := range map[string]struct {
		age            time.Duration // of a certificate for 300 days
		missing        string
		alert, failure string
	}{
		"a current certificate": {199 * day, "", "", ""},
		"a due certificate":     {201 * day, "", "the installed certificate expires on", ""},
		"an expired one":        {301 * day, "", "", "the installed certificate expired on"},
		"none":                  {0, "certificate.pem", "", "none is installed"},
		"a new key":             {0, "private.pem", "", "is for another key"},
	} {
		t.Run(name, func(t *testing.T) {
			s, aged := newSite(t), ca
			aged.Age = row.age
			s.enroll(aged)
			if row.missing != "" {
				s.must(os.Remove(s.path("etc/ssl/" + row.missing)))
			}
			s.answers(minimal(""))
			for _, o := range []*model.Result{s.planWithHelper(withPKI), s.apply(withPKI), s.apply(withPKI)} {
				s.wantOnly(o.Notes(), row.alert)
				s.wantOnly(o.Alerts(), row.alert)
				s.wantOnly(o.Warnings(), "")
				if (o.Status == model.Failed) != (row.failure != "") || !strings.Contains(o.Reason, row.failure) {
					t.Errorf("%s: %s", o.Status, o.Reason)
				}
			}
		})
	}
}

func TestKeyWithoutACertificateFails(t *testing.T) {
	s := newSite(t)
	s.enroll(newSigning(t))
	s.answers(minimal(`, "key": ` + strconv.Quote(s.read("etc/ssl/private.pem"))))
	s.want(s.apply(""), model.Changed, "…")
	s.must(os.Remove(s.path("etc/ssl/certificate.pem")))
	s.want(s.apply(""), model.Failed, "the helper returns no certificate, and none is installed: the server cannot start; "+
		"let the helper return certificate and ca with the key")
}

func TestFirstCertificateThatTheCADoesNotTrustFails(t *testing.T) {
	s, mixedUp := newSite(t), newSigning(t)
	mixedUp.Reply = map[string]any{"ca": newSigning(t).CACert}
	s.signs(mixedUp)
	for _, o := range []*model.Result{s.planWithHelper(withPKI), s.apply(withPKI), s.apply(withPKI)} {
		s.want(o, model.Failed, "the reply's ca does not trust the reply's certificate: the server cannot connect…")
	}
}

func TestConfiguredCA(t *testing.T) {
	ca := newSigning(t)
	for name, row := range map[string]struct{ provider, path, installed, failure string }{
		"present":          {"file", "etc/ssl/ca.pem", ca.CACert, ""},
		"missing":          {"file", "etc/ssl/ca.pem", "", "ca.pem, which is missing"},
		"another file":     {"file", "other.pem", ca.CACert, "other.pem, which is missing"},
		"another CA":       {"file", "etc/ssl/ca.pem", newSigning(t).CACert, "does not trust the installed certificate"},
		"another provider": {"puppet", "other.pem", ca.CACert, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.enroll(ca)
			s.must(os.Remove(s.path("etc/ssl/ca.pem")))
			if row.installed != "" {
				s.write("etc/ssl/ca.pem", row.installed)
			}
			s.answers(`{"configuration": {"plugin.choria.server.provision": "false", "plugin.security.provider": "` + row.provider +
				`", "plugin.security.file.ca": ` + strconv.Quote(s.path(row.path)) + `}}`)
			for _, o := range []*model.Result{s.planWithHelper(withPKI), s.apply(withPKI)} {
				if (o.Status == model.Failed) != (row.failure != "") || !strings.Contains(o.Reason, row.failure) {
					t.Errorf("%s: %s", o.Status, o.Reason)
				}
			}
		})
	}
}
