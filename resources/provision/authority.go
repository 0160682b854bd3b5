package provision

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// This file checks the server's CA. After it expires, or is replaced by mistake, the server still runs but cannot connect.

// findAuthorityExpiry returns until when ca trusts a certificate, regardless of the certificate's own validity. It returns
// zero if the certificate does not chain to ca. A chain ends with its first expiry, and the longest-lived chain counts,
// because ca may contain a CA together with its renewal.
func findAuthorityExpiry(certificate, ca string) time.Time {
	chain, _ := contract.ParseCertificates(certificate) // a damaged file has no chain
	roots, _ := contract.ParseCertificates(ca)
	trustedUntil := map[*x509.Certificate]time.Time{}
	for _, root := range roots {
		trustedUntil[root] = root.NotAfter
	}
	var expiry time.Time
	for _, cert := range slices.Backward(chain) {
		expiry = time.Time{}
		for issuer, until := range trustedUntil {
			if until.After(expiry) && hasIssued(issuer, cert) {
				expiry = until
			}
		}
		trustedUntil[cert] = slices.MinFunc([]time.Time{expiry, cert.NotAfter}, time.Time.Compare)
	}
	return expiry
}

func hasIssued(issuer, cert *x509.Certificate) bool {
	return bytes.Equal(issuer.RawSubject, cert.RawIssuer) &&
		issuer.CheckSignature(cert.SignatureAlgorithm, cert.RawTBSCertificate, cert.Signature) == nil
}

// checkAuthorityExpiry returns a note if the server's CA expires within expiryNotice, or a warning if it has expired. It
// checks the credentials in applied, so that the run which renews the CA passes --strict. If applied is nil or has no
// certificate, it checks the installed files.
func (s *server) checkAuthorityExpiry(applied *contract.Reply) (notes, warnings []string) {
	var expiry time.Time
	if applied != nil && applied.Certificate != "" { // an installed certificate stays only if it has the same chain
		expiry = findAuthorityExpiry(applied.Certificate, applied.CA)
	} else if s.features.PKI { // otherwise the server may no longer use the files
		certificate, _, _ := s.readIfThere(s.inSSL(certificateFile)) // the comparison reports an unreadable file
		ca, _, _ := s.readIfThere(s.inSSL(caFile))
		expiry = findAuthorityExpiry(certificate, ca)
	}
	const advice = "; renew the CA, and let the helper return it"
	switch left := time.Until(expiry); {
	case expiry.IsZero(), left > expiryNotice:
		return nil, nil
	case left < 0:
		return nil, []string{"the CA of the server's certificate expired on " + formatExpiry(expiry) + ": the server cannot connect" + advice}
	}
	return []string{"the CA of the server's certificate expires on " + formatExpiry(expiry) + ": the server then cannot connect" + advice}, nil
}

// guardAuthority checks the changes of a reply with credentials. It returns an error if all of a new ca has expired, or if
// a working certificate would give way to a certificate that ca does not trust. It sets change.isDistrusted if the server
// moves to another CA.
func (s *server) guardAuthority(r *contract.Reply, changes []change) error {
	findReplaced := func(name string) int {
		return slices.IndexFunc(changes, func(c change) bool { return c.replace && c.path == filepath.Join(s.sslDir(r), name) })
	}
	roots, _ := contract.ParseCertificates(r.CA) // Judge has refused a malformed ca
	if len(roots) == 0 {
		return nil
	}
	last := slices.MaxFunc(roots, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	replacesCA := findReplaced(caFile) >= 0
	if replacesCA && time.Now().After(last.NotAfter) {
		return fmt.Errorf("refusing to install the reply's ca: it expired on %s; renew the CA, and let the helper return it", formatExpiry(last.NotAfter))
	}
	if !replacesCA && findReplaced(certificateFile) < 0 {
		return nil
	}
	installed, _, _ := s.readIfThere(filepath.Join(s.sslDir(r), certificateFile)) // the comparison has reported an unreadable file
	previous, _, _ := s.readIfThere(filepath.Join(s.sslDir(r), caFile))
	if !s.isTrusted(installed, previous+"\n"+r.CA) { // nothing works that the reply could break
		return nil
	}
	if !s.isTrusted(r.Certificate, r.CA) {
		return errors.New("refusing to replace working credentials: the reply's ca does not trust the reply's certificate; " + adviceOnChain)
	}
	for _, name := range []string{caFile, certificateFile, keyFile} { // a restored certificate needs its key
		if at := findReplaced(name); at >= 0 && changes[at].have.Kind != disk.Missing {
			changes[at].isDistrusted = !s.isTrusted(installed, r.CA)
		}
	}
	return nil
}

// checkTrust returns an error if the configuration names a missing CA, or if the server's CA has not signed its certificate.
func (s *server) checkTrust(r *contract.Reply) error {
	if r.Certificate != "" && findAuthorityExpiry(r.Certificate, r.CA).IsZero() {
		return errors.New("the reply's ca does not trust the reply's certificate: the server cannot connect; " + adviceOnChain)
	}
	path, own := r.Configuration["plugin.security.file.ca"], filepath.Join(s.sslDir(r), caFile)
	if r.Configuration["plugin.security.provider"] != "file" || !filepath.IsAbs(path) {
		return nil
	}
	isOwn := filepath.Clean(path) == own
	if isOwn && r.Certificate != "" { // the reply has the file, which a plan has not written
		return nil
	}
	ca, isThere, err := s.readIfThere(path)
	if err == nil && !isThere { // the server may be able to read a file that settle cannot
		return fmt.Errorf("plugin.security.file.ca names %s, which is missing: the server cannot start; "+
			"install that file, or let the helper return certificate and ca, and name %s", path, own)
	}
	certificate, _, _ := s.readIfThere(filepath.Join(s.sslDir(r), certificateFile)) // checkCertificate has read it
	if isChecked := isOwn && isThere && s.features.PKI; isChecked && findAuthorityExpiry(certificate, ca).IsZero() {
		return fmt.Errorf("%s does not trust the installed certificate: the server cannot connect; put the whole chain into that file", own)
	}
	return nil
}

const adviceOnChain = "let the helper sign with that ca, and return the whole chain in ca"

// isTrusted reports whether a certificate has not expired, and chains to a part of ca that has not expired.
func (s *server) isTrusted(certificate, ca string) bool {
	chain, _ := contract.ParseCertificates(certificate)
	now := time.Now()
	return len(chain) > 0 && chain[0].NotAfter.After(now) && findAuthorityExpiry(certificate, ca).After(now)
}

// noteDistrusted returns a note if changes replace credentials for which guardAuthority has set change.isDistrusted.
func (s *server) noteDistrusted(changes []change, isPlan bool) []string {
	var replaced, paths []string
	for i := range changes {
		if changes[i].isDistrusted {
			replaced, paths = append(replaced, s.name(changes[i].path)), append(paths, changes[i].path)
		}
	}
	if replaced == nil {
		return nil
	}
	return []string{fmt.Sprintf("the reply's ca does not trust the installed certificate, and the reply replaces %s; %s; "+
		"unless the brokers trust the new CA, give the helper the previous CA, and apply again",
		strings.Join(replaced, ", "), s.describeBackup(paths, isPlan))}
}
