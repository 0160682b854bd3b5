package provision_test

import (
	"crypto/rsa"
	"crypto/x509"
	"encoding/asn1"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"strings"
	"testing"
)

func TestWhatAHostGetsOfAReply(t *testing.T) {
	const built = `{"configuration": {"password": "not-for-the-host"}, "msg": "later", `
	for name, row := range map[string]struct{ reply, want string }{
		"defer":           {built + `"defer": true}`, `{"defer":true,"msg":"later"}`},
		"shutdown":        {built + `"shutdown": true}`, `{"msg":"later","shutdown":true}`},
		"both":            {built + `"shutdown": true, "defer": true}`, `{"defer":true,"msg":"later"}`},
		"a line before":   {"stray\n" + minimal(""), ""},
		"a line after":    {minimal("") + "\nstray", ""},
		"a refused value": {minimal(`, "ssldir": "stray"`), ""},
	} {
		t.Run(name, func(t *testing.T) {
			s, on := newSite(t), newController(false)
			s.answers(row.reply)
			on.Secrets = []string{"not-for-the-host"}
			data, withheld := s.delegate("").Serve(t.Context(), on, fmt.Appendf(nil, `{"input": {"identity": %q, "inventory": "{}"}}`, identity))
			var got struct{ Reply []byte }
			s.must(json.Unmarshal(data, &got))
			if string(got.Reply) != row.want || strings.Contains(string(data), "stray") || strings.Contains(string(data), on.Secrets[0]) {
				t.Errorf("the host gets %s in %s", got.Reply, data)
			}
			if strings.Contains(fmt.Sprint(withheld), "stray") != (row.want == "") {
				t.Errorf("the controller shows %v", withheld)
			}
		})
	}
}

// The signatures are wrong, so the error shows which check came first.
func TestKeySizeIsCheckedBeforeTheSignature(t *testing.T) {
	for bits, want := range map[int]string{16384: "and nothing else", 16385: "an RSA key of 16385 bits"} {
		s := newSite(t)
		s.installCSR(x509.CertificateRequest{})
		var csr struct {
			Info                 struct{ Version, Subject, Key, Attributes asn1.RawValue }
			Algorithm, Signature asn1.RawValue
		}
		_, err := asn1.Unmarshal(block(s.read("etc/ssl/csr.pem")), &csr)
		s.must(err)
		csr.Info.Key.FullBytes, err = x509.MarshalPKIXPublicKey(&rsa.PublicKey{N: new(big.Int).SetBit(big.NewInt(1), bits-1, 1), E: 65537})
		s.must(err)
		der, err := asn1.Marshal(csr)
		s.must(err)
		text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
		request := fmt.Appendf(nil, `{"input": {"identity": %q, "csr": {"csr": %q, "ssldir": "/ssl"}}}`, identity, text)
		if got, _ := s.delegate("features: [pki]").Serve(t.Context(), newController(false), request); !strings.Contains(string(got), want) {
			t.Errorf("%d bits: %s", bits, got)
		}
	}
}
