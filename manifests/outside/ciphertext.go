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

// Withheld is the text of a !vault value that stands for a secret which a host has not got.
const Withheld = "$SETTLE;withheld"

const (
	vaultHeader = "$ANSIBLE_VAULT;"
	sopsHeader  = "ENC[AES256_GCM,"
)

// IsVault reports whether ansible-vault has encrypted some bytes.
func IsVault(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(data, "\ufeff \t\r\n"), []byte(vaultHeader))
}

// IsOfOtherTool reports whether ansible-vault or sops has encrypted a file. FILE.age takes the place of such a file.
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

// ExplainSops returns the problem of a variable that sops has encrypted in a file.
func ExplainSops(name, path string) model.Advice {
	return model.Advice{
		Message: name + " is encrypted with sops, which settle does not read",
		Suggestion: fmt.Sprintf("list your public key in .recipients, and run: sops -d %s | EDITOR=tee settle secret edit %s >/dev/null",
			shellquote.Join(path), shellquote.Join(path+EncryptedExtension)),
	}
}

// dropSopsKeys removes the keys in which sops keeps its own data.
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

// Encrypted is a variable in a file of values that is encrypted, alone or with all of its file.
type Encrypted struct {
	Name     string   // or WholeFile
	Path     string   // of a WholeFile that Jinja reads, for messages
	Data     []byte   // the ciphertext
	IsInline bool     // Data is a !vault value, and not the file
	Keys     []string // of the maps in the variable that hold such a value
	Use      Use
	IsOff    bool // only resources that are known to be off look this file up, and no variable does
}

// WholeFile is the Name of an Encrypted that is no variable, but a file which a resource copies or Jinja reads.
const WholeFile = "\x00"

// Use says how far a load has used an Encrypted.
type Use int

// The uses of an Encrypted, from the least to the most.
const (
	Replaced Use = iota // another value of the variable wins
	Unread
	ReadWhileOff // only for resources that are off
	Read
)
