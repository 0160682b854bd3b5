package inputs

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model/secret"
)

// secretMark begins the keyed digest that replaces a secret in a stored path. No real path has a zero byte.
const secretMark = "\x00secret:"

// secretForms caches secret.ListForms for the latest result of Memory.Secrets.
type secretForms struct {
	mu           sync.Mutex
	values, list []string
}

// listSecretForms returns the strings that a stored path must not contain, the longest first.
func (m *Memory) listSecretForms() []string {
	if m.Secrets == nil {
		return nil
	}
	f := &m.forms
	f.mu.Lock()
	defer f.mu.Unlock()
	if values := m.Secrets(); !slices.Equal(values, f.values) {
		f.values, f.list = slices.Clone(values), slices.Compact(slices.Sorted(slices.Values(secret.ListForms(values))))
		slices.SortStableFunc(f.list, func(a, b string) int { return len(b) - len(a) })
	}
	return f.list
}

// rememberList stores the encoded files of q, with a digest in place of each secret.
func (m *Memory) rememberList(q *Query, text string) {
	var pairs []string
	for _, form := range m.listSecretForms() {
		if strings.Contains(text, form) {
			pairs = append(pairs, form, digestSecret(q.Key, form))
		}
	}
	m.remember(q.listKey(), replaceInPaths(text, pairs))
	if text != "" {
		m.rememberDir(q)
	}
}

// recallList returns the text that rememberList was given. It returns "" if a path has a secret that has changed since,
// because that path cannot be restored.
func (m *Memory) recallList(q *Query) string {
	text := m.recall(q.listKey())
	if strings.Contains(text, secretMark) {
		var pairs []string
		for _, form := range m.listSecretForms() {
			pairs = append(pairs, digestSecret(q.Key, form), form)
		}
		if text = replaceInPaths(text, pairs); strings.Contains(text, secretMark) {
			return ""
		}
	}
	if q.Key != nil {
		m.rememberList(q, text) // the list may be older than the declaration of a secret
	}
	return text
}

func digestSecret(key []byte, form string) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(secretMark + form))
	return secretMark + base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:sumLen])
}

// replaceInPaths applies pairs, as for strings.NewReplacer, to the paths of an encoded list. The files keep their order.
func replaceInPaths(text string, pairs []string) string {
	if pairs == nil {
		return text
	}
	l, _ := decodeList(text) // a damaged list counts as empty
	replacer := strings.NewReplacer(pairs...)
	for i := range l.files {
		l.files[i].path = replacer.Replace(l.files[i].path)
	}
	return encodeList(l)
}
