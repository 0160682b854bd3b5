package provision

import (
	"crypto/x509"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/resources/provision/contract"
)

// isDue reports whether a certificate needs renewal, because less than a third of its lifetime is left.
func isDue(c *x509.Certificate, now time.Time) bool {
	return c.NotAfter.Sub(now) < c.NotAfter.Sub(c.NotBefore)/3
}

// noteMissingCertificate returns a note if a reply leaves the request of the feature pki unanswered, and the server needs
// a certificate. It is no warning, because another resource may install the certificate.
func (s *server) noteMissingCertificate(a *answer) []string {
	if !s.features.PKI || a.reply.Certificate != "" {
		return nil
	}
	need := s.describeCertificateNeed(a)
	if need == "" {
		return nil
	}
	return []string{"the helper returns no certificate, and " + need +
		"; let the helper sign the csr and return certificate and ca, or remove pki from features"}
}

// describeCertificateNeed returns why the server needs a new certificate, or "".
func (s *server) describeCertificateNeed(a *answer) string {
	installed, _, _ := s.readIfThere(filepath.Join(s.sslDir(a.reply), certificateFile)) // unreadable counts as missing
	chain, _ := contract.ParseCertificates(installed)
	key := a.key
	if a.reply.Key != "" {
		key, _ = contract.ParseKey(a.reply.Key) // Judge has refused a malformed key
	}
	switch now := s.w.Now(); {
	case len(chain) == 0:
		return "none is installed: the server cannot start"
	case key != nil && !contract.EqualKeys(key.Public(), chain[0].PublicKey):
		return "the installed certificate is for another key: the server cannot connect"
	case now.After(chain[0].NotAfter):
		return "the installed certificate expired on " + formatExpiry(chain[0].NotAfter) + ": the server cannot connect"
	case isDue(chain[0], now):
		return "the installed certificate expires on " + formatExpiry(chain[0].NotAfter) + ": the server then cannot connect"
	}
	return ""
}
