package portable

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/exec"
)

// checkPrefix begins a model.Question.Form that is a referringCheck in JSON.
const checkPrefix = "settle.private/v1 "

// referringCheck is what a state that travels stores of a health check with a secret. The JSON keys must not change.
type referringCheck struct {
	Digest string `json:"digest"` // HMAC of the definition, and its name in the private directory
	// Form is the definition with a reference "NAME N" for each secret, where N is an index into listForms. It is nil
	// if no variable supplies one of the secrets.
	Form []byte `json:"form,omitempty"`
	// Dotenv has the files under the key `dotenv` that may supply these variables.
	Dotenv []string `json:"dotenv,omitempty"`
}

// ReferInCheck returns what a state that travels stores for the definition of a health check, and saves a definition
// with a secret in the private directory. key is the state's key. The result is valid even with an error.
func (s *Secrets) ReferInCheck(form, key []byte) ([]byte, error) {
	if c, ok := decodeCheck(form); ok {
		journal.ReadPrivateCheck(c.Digest) // the check is still in use, so it must not expire
		return form, nil
	}
	if !s.AreIn(string(form)) {
		return form, nil
	}
	c := referringCheck{Digest: digest(form, key)}
	text, dotenv := string(form), exec.ListCheckDotenv(form)
	for _, v := range slices.DeleteFunc(s.listVariables(dotenv), func(v variable) bool { return v.isUnstored }) {
		for n, quoted := range listForms(v.value) {
			text = replaceOutsideReferences(text, quoted, fmt.Sprint(v.name, " ", n))
		}
	}
	err := journal.SavePrivateCheck(c.Digest, form)
	if !s.AreIn(text) && !slices.ContainsFunc(dotenv, s.AreIn) {
		c.Form, c.Dotenv, err = []byte(text), dotenv, nil // the variables are enough to run the check
	}
	encoded, _ := json.Marshal(c) // cannot fail for this type
	return append([]byte(checkPrefix), encoded...), err
}

// ResolveCheck is the reverse of ReferInCheck. Without the private directory, the variables must have the values that
// the apply used, because the definition has each value quoted for its place.
func ResolveCheck(form []byte, key func(create bool) []byte) ([]byte, error) {
	c, ok := decodeCheck(form)
	if !ok {
		return form, nil
	}
	if private := journal.ReadPrivateCheck(c.Digest); private != nil {
		return private, nil
	}
	if c.Form == nil {
		return nil, errors.New("its secret is not stored on this machine: apply here first")
	}
	parts, resolve := strings.Split(string(c.Form), delimiter), newResolver(c.Dotenv)
	for i := 1; i < len(parts); i += 2 {
		name, number, _ := strings.Cut(parts[i], " ")
		if resolve(name) == "" {
			return nil, fmt.Errorf("its secret is not stored on this machine: set %s", describeMissing(name))
		}
		n, _ := strconv.ParseUint(number, 10, 16) // the digest reveals a wrong number
		if forms := listForms(resolve(name)); int(n) < len(forms) {
			parts[i] = forms[n]
		}
	}
	if resolved := []byte(strings.Join(parts, "")); digest(resolved, key(false)) == c.Digest {
		return resolved, nil
	}
	return nil, errors.New("its secret has changed since the last apply: apply again")
}

func decodeCheck(form []byte) (c referringCheck, ok bool) {
	text, ok := bytes.CutPrefix(form, []byte(checkPrefix))
	return c, ok && json.Unmarshal(text, &c) == nil
}

// listForms returns a value as it is, and in each form that quoting gives it. The longest form is first.
func listForms(value string) []string {
	forms := append(secret.ListForms([]string{value}), value)
	slices.SortStableFunc(forms, func(a, b string) int { return len(b) - len(a) })
	return forms
}

func digest(form, key []byte) string {
	mac := hmac.New(sha256.New, key)
	mac.Write(form)
	return hex.EncodeToString(mac.Sum(nil))
}
