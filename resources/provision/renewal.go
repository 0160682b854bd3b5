package provision

import (
	"crypto/x509"
	"errors"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/resources/provision/contract"
)

// isDue reports whether a certificate needs renewal, because less than a third of its lifetime is left.
func isDue(c *x509.Certificate, now time.Time) bool {
	return c.NotAfter.Sub(now) < c.NotAfter.Sub(c.NotBefore)/3
}

const adviceToSign = "; let the helper sign the csr and return certificate and ca, or remove pki from features"

// readCertificate returns the installed certificate, or nil if it is missing or unreadable.
func (s *server) readCertificate(r *contract.Reply) *x509.Certificate {
	installed, _, _ := s.readIfThere(filepath.Join(s.sslDir(r), certificateFile))
	if chain, _ := contract.ParseCertificates(installed); len(chain) > 0 {
		return chain[0]
	}
	return nil
}

// noteDueCertificate returns a note if a reply leaves the request of the feature pki unanswered, and the installed
// certificate is valid but due for renewal.
func (s *server) noteDueCertificate(a *answer) []string {
	if !s.features.PKI || a.reply.Certificate != "" {
		return nil
	}
	installed := s.readCertificate(a.reply)
	if s.describeFault(a, installed) != "" || !isDue(installed, time.Now()) {
		return nil
	}
	return []string{"the helper returns no certificate, and the installed certificate expires on " + formatExpiry(installed.NotAfter) +
		": the server then cannot connect" + adviceToSign}
}

// checkCertificate returns an error if the server gets a key but no certificate from a reply, and has no usable certificate.
// The reply's files are written all the same, so that someone can sign csr.pem by hand.
func (s *server) checkCertificate(a *answer) error {
	hasKey := s.features.PKI || a.reply.Key != ""
	if !hasKey || a.reply.Certificate != "" {
		return nil
	}
	fault, advice := s.describeFault(a, s.readCertificate(a.reply)), adviceToSign
	if fault == "" {
		return nil
	}
	if a.reply.Key != "" {
		advice = "; let the helper return certificate and ca with the key"
	}
	return errors.New("the helper returns no certificate, and " + fault + advice)
}

// describeFault returns why the server cannot use the installed certificate, or "".
func (s *server) describeFault(a *answer, installed *x509.Certificate) string {
	key := a.key
	if a.reply.Key != "" {
		key, _ = contract.ParseKey(a.reply.Key) // Judge has refused a malformed key
	}
	switch {
	case installed == nil:
		return "none is installed: the server cannot start"
	case !contract.EqualKeys(key.Public(), installed.PublicKey):
		return "the installed certificate is for another key: the server cannot start"
	case time.Now().After(installed.NotAfter):
		return "the installed certificate expired on " + formatExpiry(installed.NotAfter) + ": the server cannot connect"
	}
	return ""
}
