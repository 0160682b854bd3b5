package provision

import (
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/asn1"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/resources/provision/contract"
)

// maxRequest is the largest request, in bytes, that the controller accepts from a host.
const maxRequest = 4 << 20

// maxKeyBits is the largest RSA key that the controller accepts. The time to check a signature grows with the square of the
// key's size, cannot be interrupted, and delays all other hosts.
const maxKeyBits = 16384

func parseRequest(data []byte) (q request, err error) {
	if len(data) > maxRequest {
		return q, fmt.Errorf("the input is larger than %d MiB: send a smaller inventory", maxRequest>>20)
	}
	if err := json.Unmarshal(data, &q); err != nil {
		return q, fmt.Errorf("read the host's request: %w", err)
	}
	return q, nil
}

// admit builds the helper's input in m, from the controller's resource and the checked parts of a host's request. It returns
// the situation in which to judge the reply.
func (s *server) admit(q request, m *material) (contract.Situation, error) {
	situation := contract.Situation{Identity: s.identity, Features: s.features}
	in, err := contract.ParseInput(q.Input)
	switch {
	case err != nil:
	case in.Identity != s.identity:
		err = fmt.Errorf("the host requests the identity %.100q instead of %q: check its SETTLE_VAR_ variables", in.Identity, s.identity)
	case (in.CSR != nil) != s.features.PKI, (in.Ed25519 != nil) != s.features.Ed25519:
		err = errors.New("the host requests other features than the manifest has for it")
	case s.features.PKI:
		err = s.admitCSR(in.CSR, &situation)
	case s.features.Ed25519:
		m.public, err = admitPublicKey(in.Ed25519)
	}
	if err == nil && s.features.JWT {
		m.provisioning = q.Provisioning
		err = s.verifyToken(m)
	}
	if err != nil {
		return situation, err
	}
	in.JWT = m.claims
	if situation.Version, err = s.admitInventory(in); err != nil {
		return situation, err
	}
	m.input, err = in.Encode()
	return situation, err
}

// admitCSR checks a certificate request, and encodes it again, so that the helper gets no further PEM block.
func (s *server) admitCSR(in *contract.CSR, situation *contract.Situation) (err error) {
	if err := errors.Join(s.checkDenyList(), checkDirectory(in.SSLDir), checkKeySize(in.CSR)); err != nil {
		return err
	}
	csr := contract.ParseRequest(in.CSR)
	if csr == nil || !requestsOnly(csr, s.identity) {
		return fmt.Errorf("the certificate request must have CN=%s and nothing else: remove %s on the host, and apply again", s.identity, requestFile)
	}
	situation.Key, situation.SSLDir = csr.PublicKey, in.SSLDir
	in.CSR = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: csr.Raw}))
	in.PublicKey, err = publicPEM(csr.PublicKey)
	return err
}

// checkKeySize returns an error if a certificate request has an RSA key above maxKeyBits. It checks no signature, and leaves
// a malformed request to contract.ParseRequest.
func checkKeySize(text string) error {
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil
	}
	csr, _ := x509.ParseCertificateRequest(block.Bytes)
	if csr == nil {
		return nil
	}
	if key, ok := csr.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() > maxKeyBits {
		return fmt.Errorf("the certificate request has an RSA key of %d bits, and the limit is %d: remove %s and %s on the host, and apply again",
			key.N.BitLen(), maxKeyBits, keyFile, requestFile)
	}
	return nil
}

// requestsOnly reports whether a request has CN=identity as its whole subject, and no attributes. A CA may copy alternative
// names or CA:TRUE from attributes. They are read from the raw request, because crypto/x509 drops those it cannot parse.
func requestsOnly(csr *x509.CertificateRequest, identity string) bool {
	var info struct{ Version, Subject, Key, Attributes asn1.RawValue }
	if _, err := asn1.Unmarshal(csr.RawTBSCertificateRequest, &info); err != nil {
		return false
	}
	return len(info.Attributes.Bytes) == 0 && len(csr.Subject.Names) == 1 && csr.Subject.CommonName == identity
}

func admitPublicKey(in *contract.Ed25519) (ed25519.PublicKey, error) {
	key, badKey := hex.DecodeString(in.PublicKey)
	_, badSignature := hex.DecodeString(in.Signature)
	if badKey != nil || badSignature != nil || len(key) != ed25519.PublicKeySize {
		return nil, errors.New("the host sends a malformed ed25519 public key")
	}
	return key, checkDirectory(in.Directory)
}

func checkDirectory(dir string) error {
	if !filepath.IsAbs(dir) || strings.ContainsFunc(dir, unicode.IsControl) {
		return fmt.Errorf("the host sends the directory %.100q, which is not a plain absolute path", dir)
	}
	return nil
}

// admitInventory replaces the host's inventory by the declared inventory, if the controller has evaluated one. A helper can
// then grant rights by its facts. It returns the version of the server, which always comes from the host.
func (s *server) admitInventory(in *contract.Input) (version string, err error) {
	sent, err := contract.ParseInventory([]byte(in.Inventory))
	if err != nil {
		return "", err
	}
	inventory := *sent
	if s.inventory != nil {
		inventory = *s.inventory
		inventory.Version = sent.Version
		inventory.Upgradable = inventory.Upgradable || s.features.Upgrades
	}
	in.Inventory, err = inventory.Encode()
	return inventory.Version, err
}
