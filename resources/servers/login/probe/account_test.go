package probe

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rsa"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// checkAnswer compares an answer with the result of its row and a part of its reason, as in "no: PermitRootLogin".
func checkAnswer(t *testing.T, name string, answer error, want string) {
	t.Helper()
	result, reason, _ := strings.Cut(want, ": ")
	if row := newRow("", "", answer); string(row.Result) != result || !strings.Contains(row.Reason, reason) {
		t.Errorf("%s: got %s: %s, want %s", name, row.Result, row.Reason, want)
	}
}

func TestHowAnswersCombine(t *testing.T) {
	no, unknown := refusal("first"), errors.New("first")
	for _, c := range []struct {
		name     string
		answers  []error
		all, one string
	}{
		{"each works", []error{nil, nil}, "root", "root"},
		{"one is refused", []error{no, nil}, "no", "root"},
		{"one is unknown", []error{nil, unknown}, "unknown", "root"},
		{"a refusal comes before a doubt", []error{no, unknown}, "no", "unknown"},
		{"a refusal follows a doubt", []error{unknown, no}, "no", "unknown"},
		{"each is refused", []error{no, refusal("second")}, "no: first", "no: first"},
		{"each is unknown", []error{unknown, errors.New("second")}, "unknown: first", "unknown: first"},
		{"a refusal is wrapped", []error{unknown, fmt.Errorf("later: %w", no)}, "no: later", "unknown"},
	} {
		checkAnswer(t, c.name+", and all are needed", needAll(c.answers...), c.all)
		checkAnswer(t, c.name+", and one is needed", needOne(c.answers, func(err error) error { return err }), c.one)
	}
}

var (
	rootWithoutPassword  = &passwd.User{Name: "root", Password: "*"}
	rootWithHash         = &passwd.User{Name: "root", Password: "$6$hash"}
	anaWithoutPassword   = &passwd.User{Name: "ana", UID: 1000, Password: "!"}
	anaWithHash          = &passwd.User{Name: "ana", UID: 1000, Password: "$6$hash"}
	anaWithEmptyPassword = &passwd.User{Name: "ana", UID: 1000}
	anaOfDirectory       = &passwd.User{Name: "ana", UID: 1000, Password: "*", Remote: true}
)

func newVisitor(u *passwd.User, printed string) *visitor {
	return &visitor{user: u, settings: sshd.Parse(printed).JudgeLogin(u.UID)}
}

func TestWhichSettingsGiveNoSession(t *testing.T) {
	if exists("/etc/nologin") {
		t.Skip("this machine refuses each user but root")
	}
	for _, c := range []struct {
		name, settings string
		user           *passwd.User
		logsIn         bool
		want           string
	}{
		{"the defaults", "chrootdirectory none\nforcecommand none\nmaxsessions 10", anaWithoutPassword, false, "root"},
		{"root may not log in", "permitrootlogin no", rootWithoutPassword, false, "no: PermitRootLogin"},
		{"PermitRootLogin leaves other users alone", "permitrootlogin no", anaWithoutPassword, false, "root"},
		{"a password has to follow the key", "authenticationmethods publickey,password", anaWithoutPassword, false, "no: AuthenticationMethods"},
		{"the user has the password that has to follow", "authenticationmethods publickey,password", anaWithHash, false, "root"},
		{"a directory service may have that password", "authenticationmethods publickey,password", anaOfDirectory, false, "root"},
		{"sshd only forwards", "maxsessions 0", anaWithoutPassword, false, "no: MaxSessions"},
		{"the user is confined", "chrootdirectory /srv", anaWithoutPassword, false, "no: ChrootDirectory"},
		{"the user gets only sftp", "forcecommand internal-sftp", anaWithoutPassword, true, "no: ForceCommand"},
		{"a forced command may start a shell", "forcecommand /bin/record", anaWithoutPassword, false, "unknown: login: true"},
		{"a login tells whether it does", "forcecommand /bin/record", anaWithoutPassword, true, "root"},
	} {
		v := newVisitor(c.user, c.settings)
		v.logsIn = c.logsIn
		checkAnswer(t, c.name, v.judgeSession(), c.want)
	}
}

func TestWhatOpensAnAccountWithoutAKey(t *testing.T) {
	for _, c := range []struct {
		name, settings string
		user           *passwd.User
		hasAuthority   bool
		want           string
	}{
		{"a password", "", anaWithHash, false, "root"},
		{"sshd takes none", "passwordauthentication no", anaWithHash, false, "no"},
		{"the account has none", "", anaWithoutPassword, false, "no"},
		{"root needs a key", "permitrootlogin prohibit-password", rootWithHash, false, "no"},
		{"sshd takes an empty password", "permitemptypasswords yes", anaWithEmptyPassword, false, "root"},
		{"sshd refuses an empty password", "permitemptypasswords no", anaWithEmptyPassword, false, "no"},
		{"a directory service has the account", "", anaOfDirectory, false, "unknown: directory service"},
		{"the user trusts an authority", "", anaWithoutPassword, true, "unknown: certificate"},
		{"sshd trusts one", "trustedusercakeys /etc/ca", anaWithoutPassword, false, "unknown: certificate"},
		{"sshd trusts one, but takes no keys", "trustedusercakeys /etc/ca\npubkeyauthentication no", anaWithoutPassword, false, "no"},
		{"a program has the keys", "authorizedkeyscommand /bin/keys", anaWithoutPassword, false, "unknown: AuthorizedKeysCommand"},
	} {
		var o model.Opening
		checkAnswer(t, c.name, newVisitor(c.user, c.settings).judgeOtherProofs(c.hasAuthority, &o), c.want)
		if (o.Reason == "with a password") != (c.want == "root") {
			t.Errorf("%s: the opening is %+v", c.name, o)
		}
	}
}

func TestSudoAsksForAPasswordThatHasToExist(t *testing.T) {
	if hasOtherProof() {
		t.Skip("the PAM of this machine takes other proofs than a password")
	}
	for _, c := range []struct {
		name, defaults, rule string
		user, root           *passwd.User
		want                 string
	}{
		{"the user has one", "", "ALL", anaWithHash, rootWithoutPassword, "root"},
		{"the user has none", "", "ALL", anaWithoutPassword, rootWithHash, "no: the account has none"},
		{"a directory service may have it", "", "ALL", anaOfDirectory, rootWithoutPassword, "root"},
		{"sudo asks for none", "", "NOPASSWD: ALL", anaWithoutPassword, rootWithoutPassword, "root"},
		{"it asks for that of root", "rootpw", "ALL", anaWithoutPassword, rootWithHash, "root"},
		{"root lacks the password that sudo asks for", "rootpw", "ALL", anaWithHash, rootWithoutPassword, "no: password of root"},
	} {
		listing := sudo.Listing("Defaults: " + c.defaults + "\nUser ana may run the following commands on h:\n    (ALL) " + c.rule)
		checkAnswer(t, c.name, judgePassword(listing, c.user, c.root), c.want)
	}
}

func TestRefusalsInTheLogOfSSHD(t *testing.T) {
	for _, c := range []struct{ name, log, want string }{
		{"a list lacks the user", "User ana from 192.0.2.1 not allowed because not listed in AllowUsers\r\n", "sshd refuses the user (AllowUsers)"},
		{"the account is locked", "User ana not allowed because account is locked\r\nmore\r\n", "sshd refuses the user (account is locked)"},
		{"hosts.deny has the address", "debug1: Connection refused by tcp wrapper\r\n", "sshd refuses the address (hosts.deny)"},
		{"only one key fails", "Failed publickey for ana\r\n", ""},
	} {
		if got := explainRefusal(c.log); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// makeKeys returns a key of each kind. The text of both has signs that a pattern has to quote.
func makeKeys(t *testing.T, fill byte) (short, long ssh.PublicKey) {
	t.Helper()
	octets := append(bytes.Repeat([]byte{0xfb}, 255), fill)
	short, err := ssh.NewPublicKey(ed25519.PublicKey(octets[256-ed25519.PublicKeySize:]))
	if err != nil {
		t.Fatal(err)
	}
	long, err = ssh.NewPublicKey(&rsa.PublicKey{N: new(big.Int).SetBytes(octets), E: 65537})
	if err != nil {
		t.Fatal(err)
	}
	return short, long
}

func TestWhichKeysAreRead(t *testing.T) {
	key, _ := makeKeys(t, 1)
	line := strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key)))
	for _, c := range []struct{ name, setting, text, want string }{
		{"each key among other lines", "keys", "# old\nKEY a\nrubbish\nno-pty KEY b\n", "[a b] false"},
		{"a forced command gives no shell, also by a later line", "keys", `Command="backup" KEY a` + "\nKEY b", "[] false"},
		{"a forced command for some addresses leaves a later line", "keys", `from="192.0.2.1",command="backup" KEY a` + "\nKEY b", "[b] false"},
		{"a forced command that expires leaves a later line", "keys", `expiry-time="20300101",command="backup" KEY a` + "\nKEY b", "[b] false"},
		{"an authority is no key", "keys", "cert-authority KEY a", "[] true"},
		{"a key is limited to addresses", "keys", `from="192.0.2.1" KEY a`, "[a from] false"},
		{"sshd reads another file", "other", "KEY a", "[] false"},
		{"sshd has a pattern", "%h/k*", "KEY a", "[a] false"},
		{"the file is too large", "keys", "KEY a\n" + strings.Repeat("#", 1<<20), "[] false"},
	} {
		u := &passwd.User{Name: "ana", Home: t.TempDir()}
		if err := os.WriteFile(filepath.Join(u.Home, "keys"), []byte(strings.ReplaceAll(c.text, "KEY", line)), 0o600); err != nil {
			t.Fatal(err)
		}
		keys, hasAuthority := readKeys(sshd.Parse("authorizedkeysfile "+c.setting), u)
		var words []string
		for _, k := range keys {
			words = append(words, k.comment)
			if k.hasSources {
				words = append(words, "from")
			}
		}
		if got := fmt.Sprint(words, hasAuthority); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestTheSuggestedLineTakesOnlyItsKey(t *testing.T) {
	short, long := makeKeys(t, 1)
	otherShort, otherLong := makeKeys(t, 3)
	form := regexp.MustCompile(`^- line: \["ana without SHA256:.{8}": \{path: "/keys", match: '(.{40,120})', ensure: absent, multiple: all\}\]$`)
	for _, c := range []struct {
		name       string
		key, other ssh.PublicKey
		isWhole    bool
	}{{"a short key is written out", short, otherShort, true}, {"the end of an RSA key is enough", long, otherLong, false}} {
		got := declareAbsent(authorizedKey{PublicKey: c.key, user: "ana", file: "/keys"})
		found := form.FindStringSubmatch(got)
		if found == nil || strings.HasPrefix(found[1], "AAAA") != c.isWhole {
			t.Fatalf("%s: got %s", c.name, got)
		}
		if match := regexp.MustCompile(found[1]); !match.Match(ssh.MarshalAuthorizedKey(c.key)) || match.Match(ssh.MarshalAuthorizedKey(c.other)) {
			t.Errorf("%s: %s does not tell the keys apart", c.name, got)
		}
	}
}
