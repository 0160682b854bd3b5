package release

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Namespaces and schemas of the signed texts.
const (
	Namespace        = "settle-release@v1"
	RolloutNamespace = "settle-rollout@v1"
	Schema           = "settle.release/v1"
	RolloutSchema    = "settle.rollout/v1"
)

// MaxText bounds a signed text, in bytes.
const MaxText = 64 << 10

// Signed is a text and the signatures that stand on it, as a key of the NATS
// bucket holds it and as the files of a directory are read.
type Signed struct {
	Text       string   `json:"text"`
	Signatures []string `json:"signatures"`
}

// encode returns the text that is signed.
func encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // texts, numbers and times only
	}
	return append(text, '\n')
}

// decode reads a JSON object strictly: a key that this program does not know
// could change the meaning of the others.
func decode(text []byte, into any, schema string) error {
	if len(text) > MaxText {
		return fmt.Errorf("it is longer than %d bytes", MaxText)
	}
	var form struct{ Schema string }
	if err := json.Unmarshal(text, &form); err != nil {
		return errors.New("it is not a JSON object")
	}
	if form.Schema != schema {
		return fmt.Errorf("its schema is %q, not %s", form.Schema, schema)
	}
	if key := findRepeatedKey(text); key != "" {
		return fmt.Errorf("the key %s is given twice", key)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("%s: a newer settle-fleet may understand it", strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// findRepeatedKey returns a key that a JSON object has twice, "" for none. encoding/json takes the
// last one, whatever its case is, and the person who signed the text may have read the first.
// The check that jsontext has built in would miss a key in another case.
func findRepeatedKey(text []byte) string {
	decoder := jsontext.NewDecoder(bytes.NewReader(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	_, err := decoder.ReadToken() // the brace
	var seen []string
	for ; err == nil && decoder.PeekKind() == jsontext.KindString; err = decoder.SkipValue() {
		token, _ := decoder.ReadToken() // decode has validated the text
		key := token.String()
		if slices.ContainsFunc(seen, func(other string) bool { return strings.EqualFold(key, other) }) {
			return key
		}
		seen = append(seen, key)
	}
	return ""
}
