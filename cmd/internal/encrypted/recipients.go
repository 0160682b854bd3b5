package encrypted

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/agessh"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// recipientsName is the name of a directory's list of public keys, and the suffix of a per-file list.
const recipientsName = ".recipients"

// plainKeyLength is the length of an age public key that needs no plugin.
const plainKeyLength = 62

// ErrNoRecipients means that no recipients list applies to a file.
var ErrNoRecipients = errors.New("no recipients")

// Recipients are the public keys that a file is encrypted for.
type Recipients struct {
	Path string // the file that lists the keys
	list []age.Recipient
	keys []string // the keys as strings, without ssh options and comments

	postQuantumLine, classicLine int // of the first key of each kind; 0 if there is none

	place string // location digest from findListAbove; "" if the list is in the file's directory
}

// Count returns the number of distinct keys, so that deleting a duplicate line does not look like a revocation.
func (r Recipients) Count() int { return len(slices.Compact(slices.Sorted(slices.Values(r.keys)))) }

// ReadRecipients returns the public keys to encrypt file for. It reads FILE.recipients if that exists, and otherwise
// .recipients in the same directory. Failing that, it uses the nearest .recipients in a parent directory, if that list
// applies to the file (see serves).
func ReadRecipients(file string) (Recipients, error) {
	own, shared := file+recipientsName, filepath.Join(filepath.Dir(file), recipientsName)
	for _, path := range []string{own, shared} {
		if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
			continue // a dangling symlink is an error instead: the next list may have more keys
		}
		return readList(path)
	}
	advice := model.NewAdvice(fmt.Sprintf("there is neither %s nor %s", own, shared), "list the public keys there, one a line: cat ~/.ssh/id_ed25519.pub >>"+shared)
	if path, place := findListAbove(filepath.Dir(file)); path != "" {
		r, err := readList(path)
		if r.place = place; err != nil || r.serves(file) {
			return r, err
		}
		advice = model.NewAdvice("it is encrypted for other keys than those in "+path, "list its keys in "+own+", or copy that list there to encrypt it for these")
	}
	return Recipients{}, fmt.Errorf("%w: %w", ErrNoRecipients, advice)
}

func readList(path string) (Recipients, error) {
	data, err := bounded.ReadFile(path, bounded.Text)
	if err != nil {
		return Recipients{}, fmt.Errorf("read %s: %w", path, model.WithoutPath(err))
	}
	return parseRecipients(path, model.DecodeText(string(data)))
}

// parseRecipients parses one public key per line, skipping blank lines and comments.
func parseRecipients(path, text string) (Recipients, error) {
	r := Recipients{Path: path}
	text = strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n").Replace(text)
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		one, err := parseRecipient(line)
		if err != nil {
			return Recipients{}, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
		r.list, r.keys = append(r.list, one), append(r.keys, wholeKey().FindString(line))
		if isPostQuantum(line) {
			r.postQuantumLine = cmp.Or(r.postQuantumLine, i+1)
		} else {
			r.classicLine = cmp.Or(r.classicLine, i+1)
		}
	}
	if len(r.list) == 0 {
		return Recipients{}, model.NewAdvice(path+" has no key", "list the public keys there, one a line")
	}
	return r, nil
}

// checkKinds returns an error if the list has a post-quantum key beside another kind of key, which age refuses.
func (r Recipients) checkKinds() error {
	if r.postQuantumLine == 0 || r.classicLine == 0 {
		return nil
	}
	return fmt.Errorf("%s:%d: %w", r.Path, r.postQuantumLine, model.NewAdvice(
		fmt.Sprintf("age cannot combine this post-quantum key with the ssh key or classic age key on line %d", r.classicLine),
		"replace it by a key from age-keygen -pq=false, or list only post-quantum keys"))
}

// publicKey matches an age or ssh public key. It is used to count the keys on a line.
var publicKey = model.Pattern(`age1[a-z0-9]{58,}|ssh-[a-z0-9]+ AAAA\S{60}`)

// wholeKey extracts the full key from a line, without ssh options, key type or comment.
var wholeKey = model.Pattern(`^age1\S+|\bAAAA\S{60,}`)

// pluginKey matches a public key for an age plugin, age1NAME1.... A plain key never contains a second "1".
var pluginKey = model.Pattern(`^age1([a-z0-9._+-]+)1[a-z0-9]+(\s|$)`)

// parseRecipient parses an age public key, or an ssh key in authorized_keys or ssh-keyscan format. Errors never quote the
// line, which may be a secret.
func parseRecipient(line string) (age.Recipient, error) {
	if isPrivateKey(line) {
		return nil, model.NewAdvice("this is a private key", "remove it, and list its public key")
	}
	if len(publicKey().FindAllString(line, 2)) > 1 { // the second key would be parsed as a comment
		return nil, model.NewAdvice("two keys are on one line", "give each a line of its own")
	}
	if list, err := age.ParseRecipients(strings.NewReader(strings.Fields(line)[0])); err == nil {
		return list[0], nil
	}
	if m := pluginKey().FindStringSubmatch(line); m != nil && m[1] != "pq" && len(strings.Fields(line)[0]) != plainKeyLength {
		return nil, model.NewAdvice("this key needs age-plugin-"+m[1]+", and settle runs no age plugins",
			"list a plain age key or an ssh key, or encrypt the file with age")
	}
	one, err := agessh.ParseRecipient(line)
	if err != nil {
		return nil, model.NewAdvice("not a public key that age can use", "list keys that begin with age1, ssh-ed25519 or ssh-rsa")
	}
	return one, nil
}
