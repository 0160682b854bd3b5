package provision

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"net/url"
	"testing"
	"time"
)

// testCertificate is a certificate with its private key.
type testCertificate struct {
	*x509.Certificate
	key ed25519.PrivateKey
	pem string
}

// issueCertificate signs a certificate that is valid for the first 90 days of 1970. Equal seeds give equal keys. Without an
// issuer, the certificate signs itself.
func issueCertificate(t *testing.T, template x509.Certificate, seed string, issuer *testCertificate) *testCertificate {
	t.Helper()
	serial, _ := rand.Int(rand.Reader, big.NewInt(1<<60))
	template.SerialNumber, template.Subject = serial, pkix.Name{CommonName: seed}
	template.NotBefore, template.NotAfter = time.Unix(0, 0), time.Unix(0, 0).AddDate(0, 0, 90)
	c := &testCertificate{Certificate: &template, key: ed25519.NewKeyFromSeed(append([]byte(seed), make([]byte, ed25519.SeedSize-len(seed))...))}
	if issuer == nil {
		issuer = c
	}
	der, err := x509.CreateCertificate(rand.Reader, &template, issuer.Certificate, c.key.Public(), issuer.key)
	if err != nil {
		t.Fatal(err)
	}
	c.pem = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return c
}

// A helper may sign a new certificate in each call, which must not restart the server in each run.
func TestWhenTheInstalledCertificateIsKept(t *testing.T) {
	authority := x509.Certificate{IsCA: true, BasicConstraintsValid: true}
	root, otherRoot := issueCertificate(t, authority, "root", nil), issueCertificate(t, authority, "other root", nil)
	middle, renewedMiddle := issueCertificate(t, authority, "middle", root), issueCertificate(t, authority, "middle", root)
	leaf := func(names x509.Certificate) string { return issueCertificate(t, names, "node", root).pem }
	chained := func(by, chain *testCertificate) string {
		return issueCertificate(t, x509.Certificate{}, "node", by).pem + chain.pem
	}
	const serverAuth, clientAuth = x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth
	usedFor := func(usages ...x509.ExtKeyUsage) string { return leaf(x509.Certificate{ExtKeyUsage: usages}) }
	plain := leaf(x509.Certificate{})
	for _, row := range []struct {
		name, installed, signed string
		ca                      *testCertificate
		day                     int
		stays                   bool
	}{
		{"before two thirds of its lifetime", plain, leaf(x509.Certificate{}), root, 59, true},
		{"not after two thirds of its lifetime", plain, leaf(x509.Certificate{}), root, 61, false},
		{"not with a new IP address", plain, leaf(x509.Certificate{IPAddresses: []net.IP{net.IPv4(192, 0, 2, 1)}}), root, 1, false},
		{"not with a new URI", plain, leaf(x509.Certificate{URIs: []*url.URL{{Scheme: "spiffe", Host: "node"}}}), root, 1, false},
		{"with names in another order", leaf(x509.Certificate{DNSNames: []string{"a", "b"}}), leaf(x509.Certificate{DNSNames: []string{"b", "a"}}), root, 1, true},
		{"not if the ca of the reply has not signed it", plain, leaf(x509.Certificate{}), otherRoot, 1, false},
		{"with the same chain", chained(middle, middle), chained(middle, middle), root, 1, true},
		{"not with a renewed chain", chained(middle, middle), chained(middle, renewedMiddle), root, 1, false},
		{"not with a longer chain", plain, plain + root.pem, root, 1, false},
		{"not if its chain has not signed it", chained(otherRoot, middle), chained(otherRoot, middle), root, 1, false},
		{"not with another key usage", plain, leaf(x509.Certificate{KeyUsage: x509.KeyUsageDigitalSignature}), root, 1, false},
		{"not with another extended key usage", usedFor(serverAuth), usedFor(serverAuth, clientAuth), root, 1, false},
		{"with key usages in another order", usedFor(clientAuth, serverAuth), usedFor(serverAuth, clientAuth), root, 1, true},
		{"not if it is damaged", "damaged", plain, root, 1, false},
	} {
		if stays := isAcceptable(row.installed, row.signed, row.ca.pem, time.Unix(0, 0).AddDate(0, 0, row.day)); stays != row.stays {
			t.Errorf("%s: stays: %v", row.name, stays)
		}
	}
}
