package fetch

import (
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
)

// bundles are the CA bundle paths of common distributions. The first that exists is used.
var bundles = []string{
	"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
}

// lacksAuthority reports whether a request failed because no trusted authority signed the certificate.
func lacksAuthority(err error) bool {
	return errors.As(err, new(x509.UnknownAuthorityError)) || errors.As(err, new(x509.SystemRootsError))
}

// readAuthorities reloads the system's CA certificates. crypto/x509 loads them once per process, and so misses a CA that an
// earlier resource installed.
func readAuthorities() *x509.CertPool {
	pool := x509.NewCertPool()
	add := func(path string) bool {
		text, err := os.ReadFile(path)
		pool.AppendCertsFromPEM(text)
		return err == nil
	}
	files, dirs := bundles, []string{"/etc/ssl/certs", "/etc/pki/tls/certs"}
	if file := os.Getenv("SSL_CERT_FILE"); file != "" {
		files = []string{file}
	}
	if list := os.Getenv("SSL_CERT_DIR"); list != "" {
		dirs = filepath.SplitList(list)
	}
	for _, file := range files {
		if add(file) {
			break
		}
	}
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // the directory is optional
		for _, e := range entries {
			add(filepath.Join(dir, e.Name()))
		}
	}
	return pool
}
