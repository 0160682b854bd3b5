package outside

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Withheld is the placeholder for a secret or a map entry that was not sent to this host.
const Withheld = "$SETTLE;withheld"

const (
	vaultHeader = "$ANSIBLE_VAULT;"
	sopsHeader  = "ENC[AES256_GCM,"
)

// IsVault reports whether data is encrypted with ansible-vault.
func IsVault(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(data, "\ufeff \t\r\n"), []byte(vaultHeader))
}

// IsOfOtherTool reports whether a file is encrypted with ansible-vault or sops. If FILE.age exists next to such a file,
// settle reads that instead.
func IsOfOtherTool(data []byte) bool {
	return IsVault(data) || bytes.Contains(data, []byte(sopsHeader)) && bytes.Contains(data, []byte("lastmodified"))
}

// IsVaultValue reports whether a node has the tag !vault.
func IsVaultValue(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && strings.HasPrefix(n.Tag, parse.VaultTag)
}

// IsSopsValue reports whether a node is a value that sops has encrypted.
func IsSopsValue(n *yaml.Node) bool {
	return strings.HasPrefix(n.Value, sopsHeader) && strings.HasSuffix(n.Value, "]") && n.Tag != parse.UnsafeTag
}

// IsCiphertext reports whether a node is an encrypted value.
func IsCiphertext(n *yaml.Node) bool { return IsVaultValue(n) || IsSopsValue(n) }

// ListCiphertexts returns the encrypted values in a node, which may be nil.
func ListCiphertexts(n *yaml.Node) (found []*yaml.Node) {
	if n == nil {
		return nil
	}
	if n = parse.Target(n); IsCiphertext(n) {
		return []*yaml.Node{n}
	}
	for _, child := range n.Content {
		found = append(found, ListCiphertexts(child)...)
	}
	return found
}

// ExplainSops returns the error message for a variable that is encrypted with sops.
func ExplainSops(name, path string) model.Advice {
	return model.Advice{
		Message: name + " is encrypted with sops, which settle does not read",
		Suggestion: fmt.Sprintf("list your public key in .recipients, and run: sops -d %s | EDITOR=tee settle secret edit %s >/dev/null",
			shellquote.Join(path), shellquote.Join(path+EncryptedExtension)),
	}
}

// dropSopsKeys removes the metadata keys that sops adds to a file.
func dropSopsKeys(root *yaml.Node) {
	if root == nil || !slices.ContainsFunc(ListCiphertexts(root), IsSopsValue) {
		return
	}
	var kept []*yaml.Node
	for pair := range slices.Chunk(root.Content, 2) {
		if !sopsKey().MatchString(pair[0].Value) {
			kept = append(kept, pair...)
		}
	}
	root.Content = kept
}

var sopsKey = model.Pattern(`^sops($|_(mac|version|lastmodified|\w+_(suffix|regex)|\w+__\w+)$)`)

// Encrypted describes an encrypted variable, which is either an inline !vault value or part of an encrypted file, and how
// the manifest uses it.
type Encrypted struct {
	Name     string   // the variable's name, or WholeFile
	Path     string   // for a WholeFile that Jinja reads: its path, for messages
	Data     []byte   // the ciphertext
	IsInline bool     // Data is an inline !vault value, not a whole file
	Keys     []string // map keys that lead to an inline value within the variable
	Use      Use
	IsOff    bool // only disabled resources look this file up, and no variable does
}

// WholeFile is the Encrypted.Name for an encrypted file that a resource copies or Jinja reads, as opposed to a variable.
const WholeFile = "\x00"

// Use describes whether the manifest reads an encrypted value.
type Use int

// The values of Use, from least to most used.
const (
	Replaced Use = iota // overridden by another value of the variable
	Unread
	ReadWhileOff // read only by disabled resources
	Read
)
