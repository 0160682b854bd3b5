package repository

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

// The `key` property is a file, a URL, an inline key, or a list of these.

// each returns the items of a list, or the key itself.
func (k *key) each() []*key {
	if len(k.parts) > 0 {
		return k.parts
	}
	return []*key{k}
}

// isRemote reports whether any item of the key must be downloaded.
func (k *key) isRemote() bool {
	return slices.ContainsFunc(k.each(), func(part *key) bool { return part.url != "" })
}

func (k *key) listPaths() (paths []string) {
	for _, part := range k.each() {
		if part.path != "" {
			paths = append(paths, part.path)
		}
	}
	return paths
}

// add appends more, the data of one list item, to content, in binary form. If k is not a list, it returns more unchanged.
func (k *key) add(content []byte, part *key, more []byte) ([]byte, error) {
	if part == k {
		return more, nil
	}
	keys, err := parseKeys(more)
	if err != nil {
		return nil, fmt.Errorf("key %s: %w", part, err)
	}
	for _, found := range keys {
		content = append(content, found.packets...)
	}
	return content, nil
}

// readKey returns a copy of the declared key with its files and inline keys loaded.
func (r *repository) readKey(ahead *model.PlannedState) (*key, error) {
	k := new(*r.key)
	for _, part := range k.each() {
		text := part.text
		if part.url != "" {
			continue
		}
		if part.path != "" {
			f, err := r.ReadFile(ahead, part.path)
			if err != nil {
				return nil, err
			}
			if text = f.Text; !f.Exists {
				return nil, fmt.Errorf("key %s: %w", part, fs.ErrNotExist)
			}
		}
		var err error
		if k.local, err = k.add(k.local, part, []byte(text)); err != nil {
			return nil, err
		}
	}
	return k, nil
}

// fetch downloads the items that are URLs, and returns the keyring of all items.
func (k *key) fetch(ctx context.Context, get download.Functions, hidden bool) (keyring string, err error) {
	content := slices.Clone(k.local)
	for _, part := range k.each() {
		if err != nil || part.url == "" {
			continue
		}
		var received boundedBuffer
		if _, err = get.Get(ctx, download.Request{URL: part.url}, &received); err == nil {
			content, err = k.add(content, part, received.data.Bytes())
		}
	}
	if err == nil {
		keyring, err = k.check(content)
	}
	for _, part := range k.each() {
		if hidden && part.url != "" {
			err = download.Request{URL: part.url}.HideURL(err)
		}
	}
	return keyring, err
}

// check is makeKeyring with the key's name in its error.
func (k *key) check(content []byte) (string, error) {
	keyring, err := k.makeKeyring(content)
	if err != nil {
		return "", fmt.Errorf("key %s: %w", k, err)
	}
	return keyring, nil
}

// decodePart decodes one item of `key`.
func (m *machine) decodePart(b *model.Body, v model.Value, k *key) {
	const advice = "write https://HOST/PATH, or the path of a file"
	refuse := func(message, suggestion string) { b.RefuseAt(v.Pos, "key", message, suggestion) }
	switch v.Text = strings.TrimSuffix(v.Text, "\n"); {
	case strings.Contains(v.Text, "\n") || strings.Contains(v.Text, "-----BEGIN"):
		if _, err := parseKeys([]byte(v.Text)); err != nil {
			refuse(err.Error(), "begin the text with |, and paste the output of gpg --export --armor")
		}
		k.text = v.Text
		return
	case v.Text == "":
		refuse("the text is empty", advice)
		return
	case !strings.Contains(v.Text, "://"):
		k.path, _ = b.ResolvePath("key", v)
		b.ReadPath(k.path)
		return
	}
	k.url = v.Text
	switch err := m.Download.Check(k.url); {
	case err != nil:
		refuse(err.Error(), advice)
	case !strings.HasPrefix(k.url, "https://") && !isLoopback(k.url):
		refuse("a key is downloaded over https only", advice)
	case len(b.Each("fingerprint")) == 0 && !b.Has("checksum"):
		refuse("a key from a URL needs fingerprint or checksum", "add the fingerprint that the vendor publishes")
	}
}
