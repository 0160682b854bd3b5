package outside

import (
	"errors"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// EncryptedExtension is the suffix of files that are encrypted with age.
const EncryptedExtension = ".age"

// IsSecret reports whether all values of the file are secret.
func (f *File) IsSecret() bool {
	return f.Secret || f.wasVault || strings.HasSuffix(f.Path, EncryptedExtension) || IsVault(f.Bytes)
}

// Decrypt replaces f.Bytes with the plaintext. On failure it reports why and returns false. decrypt and maySkip are
// Inputs.Decrypt and Inputs.MaySkip.
func (f *File) Decrypt(abs string, decrypt func(string, []byte) ([]byte, error), maySkip func(error) bool, sink *entry.Sink) bool {
	err := errors.New("decrypting is not possible here")
	f.wasVault = IsVault(f.Bytes)
	if decrypt != nil {
		f.Bytes, err = decrypt(abs, f.Bytes)
	}
	switch pos := (model.Pos{File: f.Path}); {
	case err == nil:
	case maySkip != nil && maySkip(err):
		sink.Note(model.Problem{Pos: pos, Message: "its values are not checked, because " + err.Error()})
	default:
		sink.Refuse(model.Problem{Pos: pos, Advice: model.AdviceOf(err)})
	}
	return err == nil
}

// ParseHidden is like Parse, but its error messages never quote the content of a secret file.
func ParseHidden(file File, sink *entry.Sink) (Parsed, bool) {
	file.holdsValues = true
	if !file.IsSecret() {
		f, ok := Parse(file, sink)
		if ok && IsOfOtherTool(file.Bytes) {
			dropSopsKeys(f.Root)
		}
		return f, ok
	}
	own := entry.NewSink(file.Path)
	own.Budget = sink.Budget
	f, ok := Parse(file, own)
	if ok {
		return f, file.wasVault || f.RefuseNullSecrets(sink)
	}
	editor := "settle secret edit "
	if file.wasVault {
		editor = "ansible-vault edit "
	}
	for _, p := range own.Problems() {
		sink.Refuse(model.Problem{Pos: p.Pos, Message: "the decrypted text is not a valid map of values", Suggestion: "correct it with " + editor + file.Path})
	}
	return Parsed{File: &parse.File{Path: file.Path}}, false
}
