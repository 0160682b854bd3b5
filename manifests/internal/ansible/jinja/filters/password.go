package filters

import (
	"cmp"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"hash"
	"slices"
	"strings"
	"sync"

	"github.com/go-crypt/x/bcrypt"
	"github.com/go-crypt/x/crypt"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

type hashing struct {
	password, scheme, salt, ident string
	rounds                        int // 0 for the default
}

// hashes caches results by their arguments. Password hashing is deliberately slow, and a run loads its manifest several
// times.
var hashes sync.Map

var saltForm = model.Pattern(`^[./0-9A-Za-z]+$`)

func readHashing(v py.Value, a py.Args) hashing {
	p := a.Bind("hashtype", "salt", "salt_size", "rounds", "ident")
	if !p.Bool(1) {
		panic(py.Errorf("without a salt, each run would make another hash").Suggest("give a salt as the argument after the scheme"))
	}
	h := hashing{password: py.String(v), scheme: p.Str(0, "sha512"), salt: py.Text(p[1])}
	if p.Has(3) {
		h.rounds = py.Integer(p[3])
	}
	if p.Has(4) {
		h.ident = py.String(p[4])
	}
	const longest = 511 // longest password that libxcrypt accepts at login
	if len(h.password) > longest || strings.Contains(h.password, "\x00") {
		panic(py.Errorf("want a password of at most %d bytes, without a NUL", longest))
	}
	if !saltForm().MatchString(h.salt) {
		panic(py.Errorf("a salt can have only letters, digits, dots and slashes"))
	}
	return h
}

func hashPassword(v py.Value, a py.Args) py.Value {
	h := readHashing(v, a)
	known, _ := hashes.Load(h)
	text, isKnown := known.(string)
	if !isKnown {
		text = h.compute()
		hashes.Store(h, text)
	}
	return py.Str(text)
}

func (h hashing) compute() string {
	switch h.scheme {
	case "sha512", "sha512_crypt":
		return h.computeSHA("6", sha512.New, 656_000)
	case "sha256", "sha256_crypt":
		return h.computeSHA("5", sha256.New, 535_000)
	case "blowfish", "bcrypt":
		return h.computeBcrypt()
	}
	panic(py.Errorf("the scheme %q is not supported", h.scheme).Suggest("use sha512, sha256 or bcrypt"))
}

func checkRange(what string, n, least, most int) {
	if n < least || n > most {
		panic(py.Errorf("want %d to %d %s, got %d", least, most, what, n))
	}
}

func (h hashing) computeSHA(id string, digest func() hash.Hash, usualRounds int) string {
	const unwritten = 5000 // the default rounds, which are omitted from the hash string
	rounds, setting := cmp.Or(h.rounds, usualRounds), ""
	checkRange("characters of salt", len(h.salt), 1, 16)
	checkRange("rounds", rounds, 1000, 5_000_000)
	if h.ident != "" {
		panic(py.Errorf("only bcrypt has an ident"))
	}
	if rounds != unwritten {
		setting = fmt.Sprintf("rounds=%d$", rounds)
	}
	return fmt.Sprintf("$%s$%s%s$%s", id, setting, h.salt, crypt.KeySHACrypt(digest, []byte(h.password), []byte(h.salt), rounds))
}

func (h hashing) computeBcrypt() string {
	cost, ident := cmp.Or(h.rounds, 12), cmp.Or(h.ident, "2b")
	checkRange("rounds", cost, bcrypt.MinCost, 16)
	checkRange("bytes of password", len(h.password), 0, 72)
	if !slices.Contains([]string{"2a", "2b", "2y"}, ident) {
		panic(py.Errorf("the ident %q is not supported", ident).Suggest("use 2a, 2b or 2y"))
	}
	salt, err := bcrypt.Base64Decode([]byte(h.salt))
	if err != nil || len(h.salt) != 22 {
		panic(py.Errorf("want 22 characters of salt for bcrypt, got %d", len(h.salt)))
	}
	key, err := bcrypt.Key([]byte(h.password), salt, cost)
	if err != nil {
		panic(py.Errorf("%v", err))
	}
	return fmt.Sprintf("$%s$%02d$%s%s", ident, cost, bcrypt.Base64Encode(salt), key)
}
