package provision

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/tokens"
)

// expiryNotice is how long before the expiry of provisioning.jwt, the signer's token or the CA settle prints a note.
const expiryNotice = 30 * 24 * time.Hour

// issuerNames is the key of Choria's configuration that lists the trusted organizations.
const issuerNames = "plugin.security.issuer.names"

// readToken returns the installed server.jwt, or "".
func (s *server) readToken() string {
	token, _, _ := s.readIfThere(s.tokenFile()) // the comparison reports an unreadable file
	return token
}

// chooseToken sets a.token. It keeps the installed token while its claims and its signer are current, so that an unchanged
// reply changes no file. Otherwise it signs a new token.
func (s *server) chooseToken(a *answer, installed string) error {
	by, err := s.signer()
	if err != nil {
		return err
	}
	want, token := s.token(a.reply, a.material), installed
	if isCurrent, _ := tokens.IsCurrent(installed, want, by); !isCurrent { // Sign returns the same error
		if token, err = tokens.Sign(want, by); err != nil {
			return fmt.Errorf("sign the server's token: %w", err)
		}
	}
	if config := a.reply.Configuration; config[issuerNames] != "" && !isAccepted(token, config) {
		refusal := fmt.Sprintf("the reply's plugin.security.issuer.%s.public does not accept a token from this signer; "+
			"set jwt_signing_key to that issuer's seed, or jwt_signing_token to the signer's token from that issuer, "+
			"or correct that public key in the helper", want.Org)
		if isAccepted(installed, config) {
			return errors.New("refusing to replace a valid server.jwt: " + refusal)
		}
		a.notes = append(a.notes, "a broker will refuse server.jwt, or the server will refuse all requests: "+refusal)
	}
	a.token = token
	return nil
}

// isAccepted reports whether a broker with the issuers in config accepts a server's token. The broker selects the issuer by
// the token's organization.
func isAccepted(token string, config map[string]string) bool {
	org := peekClaims(token).Org
	return slices.Contains(splitList(config[issuerNames]), org) && tokens.IsIssuedBy(token, config["plugin.security.issuer."+org+".public"])
}

// unverifiedClaims are claims that were read without checking the token's signature.
type unverifiedClaims struct {
	Org       string  `json:"ou"`
	FactsFile string  `json:"chf"`
	Issued    float64 `json:"iat"`
	Expires   float64 `json:"exp"`
}

// peekClaims returns the claims of a token, or zero values if it is malformed.
func peekClaims(token string) (claims unverifiedClaims) {
	if parts := strings.Split(token, "."); len(parts) == 3 {
		payload, _ := base64.RawURLEncoding.DecodeString(parts[1])
		_ = json.Unmarshal(payload, &claims)
	}
	return claims
}

// noteTokens adds the notes about provisioning.jwt and the signer's token to a decision.
func (s *server) noteTokens(d *model.Decision) {
	if !s.features.JWT {
		return
	}
	token, _ := s.read(s.jwt) // the exchange reports an unreadable file
	expiries := s.noteExpiry(token, filepath.Base(s.jwt), "the resource then fails and renews nothing; replace the file with a new token from choria jwt prov")
	expiries = append(expiries, s.noteSignerExpiry()...)
	d.NoteOnce(expiries...)
	hasInventory := s.inventory != nil || s.inventoryFile != "" || len(s.inventoryCommand) > 0
	if facts := peekClaims(token).FactsFile; facts != "" && !hasInventory {
		d.Note(fmt.Sprintf("the provisioning token names the facts in %q, but the helper gets settle's facts; "+
			"set inventory_file to that file", facts))
	}
}

// noteSignerExpiry returns a note if jwt_signing_token expires soon.
func (s *server) noteSignerExpiry() []string {
	if s.signingToken == "" || !s.features.Ed25519 || !s.runsHelperHere() {
		return nil
	}
	token, _ := s.read(s.signingToken) // signing reports an unreadable file
	return s.noteExpiry(token, "jwt_signing_token", "every server token that it has signed expires with it; replace the file with a new token, and apply")
}

// noteExpiry returns a note if a token expires within expiryNotice. An expired token causes an error elsewhere.
func (s *server) noteExpiry(token, name, consequence string) []string {
	expires := time.Unix(int64(peekClaims(token).Expires), 0)
	if left := time.Until(expires); left < 0 || left > expiryNotice {
		return nil
	}
	return []string{fmt.Sprintf("%s expires on %s: %s", name, formatExpiry(expires), consequence)}
}

func formatExpiry(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
