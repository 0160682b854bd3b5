package probe

import (
	"bytes"
	"cmp"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
)

// visit is one connection to a temporary sshd.
type visit struct {
	options []string   // extra sshd options, added to door.options
	key     ssh.Signer // if nil, only the user name is sent
	command string     // run after login; only visits with a command appear in the system logs

	isGreeted bool   // sshd sent its host key
	isInside  bool   // authentication succeeded, including PAM's account check
	log       string // sshd's log
	output    string // the command's output
	err       error  // the ssh client's error
}

// offer offers sshd a public key without logging in. If key is nil, it tests only whether sshd rejects the user name.
func (v *visitor) offer(ctx context.Context, key ssh.PublicKey) error {
	offered, c := &offeredKey{key: key}, &visit{}
	if key != nil {
		c.key = offered
	}
	if err := v.visit(ctx, c); err != nil {
		return err
	}
	if offered.isAccepted {
		return nil
	}
	if why := explainRefusal(c.log); why != "" {
		return refusal(why)
	}
	switch {
	case !c.isGreeted:
		return explainSilence(c)
	case key == nil:
		return nil
	}
	return refusal("sshd accepts no key of the user" + inBrackets(findComplaint(c.log)))
}

// offeredKey is an ssh.Signer without a private key. Sign is called only if sshd accepts the public key.
type offeredKey struct {
	key        ssh.PublicKey
	isAccepted bool
}

func (o *offeredKey) PublicKey() ssh.PublicKey { return o.key }

func (o *offeredKey) Sign(io.Reader, []byte) (*ssh.Signature, error) {
	o.isAccepted = true
	return nil, errors.ErrUnsupported
}

// SignWithAlgorithm lets the client offer an RSA key with SHA-2.
func (o *offeredKey) SignWithAlgorithm(random io.Reader, data []byte, _ string) (*ssh.Signature, error) {
	return o.Sign(random, data)
}

// logIn logs the user in with a one-time key that only the temporary sshd accepts, and runs a command.
func (v *visitor) logIn(ctx context.Context) error {
	if exists("/run/nologin") {
		return errors.New("the machine takes no logins while it starts or stops")
	}
	key, err := v.newKey()
	if err != nil {
		return err
	}
	line := strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key.PublicKey())))
	c := &visit{key: key, command: "echo " + word, options: []string{"-oAuthorizedKeysCommand=/bin/echo " + line, "-oAuthorizedKeysCommandUser=root"}}
	switch v.sudo {
	case withFreeSudo:
		c.command = "sudo -n " + c.command
	case untilPrompt:
		c.command = "sudo -k -S -p " + prompt + " -v && " + c.command
	case withoutSudo:
	}
	if err := v.visit(ctx, c); err != nil {
		return err
	}
	return v.judgeLogin(c)
}

// word is the marker that the test login's command prints.
const word = "settle-access-test"

// judgeLogin returns an error if the test login did not get a root shell.
func (v *visitor) judgeLogin(c *visit) error {
	switch {
	case c.err == nil && strings.Contains(c.output, word):
		return nil
	case v.sudo == untilPrompt && awaitsPerson().MatchString(c.output):
		return nil
	case strings.Contains(c.log, "Partial publickey"), strings.Contains(c.output, "Password change required"): // a real user could continue interactively
		return nil
	case c.isInside && enforcesSELinux(): // the policy allows sessions only for the sshd service
		return nil
	case c.isInside: // if PAM opens no session, the output is only the message of the day
		return refusal("the login gets no shell as root" + inBrackets(cmp.Or(noSession().FindString(c.log), findComplaint(c.output), findComplaint(c.log))))
	case strings.Contains(c.log, "Postponed publickey"):
		return refusal("the login is refused" + inBrackets(findComplaint(c.log)))
	}
	return errors.New("the private sshd does not take the one-time key" + inBrackets(findComplaint(c.log)))
}

func enforcesSELinux() bool {
	mode, _ := os.ReadFile("/sys/fs/selinux/enforce") // it is missing without SELinux
	return string(mode) == "1"
}

var awaitsPerson = model.Pattern(prompt + `|must have a tty`)

func (v *visitor) newKey() (_ ssh.Signer, err error) {
	var private crypto.Signer
	if slices.Contains(v.listAlgorithms(), ssh.KeyAlgoED25519) {
		_, private, err = ed25519.GenerateKey(rand.Reader)
	} else {
		private, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	}
	if err != nil {
		return nil, err
	}
	return ssh.NewSignerFromSigner(private)
}

// visit starts a temporary sshd and connects to it. It returns an error only if the attempt could not be completed; the
// outcome is stored in c.
func (v *visitor) visit(ctx context.Context, c *visit) error {
	ctx, cancel := context.WithTimeout(ctx, programLimit)
	defer cancel()
	client, server, err := v.wire.connect(ctx, v.door.at, programLimit)
	if err != nil {
		return err
	}
	defer client.Close()
	defer context.AfterFunc(ctx, func() { client.Close() })()
	var log bytes.Buffer
	sshd, err := v.startSSHD(ctx, c, server, &log)
	if err != nil {
		return fmt.Errorf("start a private sshd: %w", err)
	}
	c.err = c.talk(client, v.user.Name, sshd.Process.Pid)
	client.Close()
	_ = sshd.Wait() // sshd -i exits non-zero when its client disconnects
	c.log = log.String()
	if ctx.Err() != nil {
		return fmt.Errorf("the private sshd has not answered within %s", programLimit)
	}
	return nil
}

// startSSHD starts sshd -i on a connection. sshd uses the first value of each setting, so the test's options come first.
func (v *visitor) startSSHD(ctx context.Context, c *visit, server *net.TCPConn, log io.Writer) (*exec.Cmd, error) {
	defer server.Close()
	argv := []string{"sshd", "-i", "-e", "-oLogLevel=DEBUG1", "-oPermitEmptyPasswords=no"} // PAM would count an empty password as a failed attempt
	if strings.Contains(v.settings.Get("kexalgorithms"), "sntrup761") {
		argv = append(argv, "-oKexAlgorithms=curve25519-sha256") // OpenSSH clients support sntrup761, but Go's does not
	}
	sshd, err := newCommand(ctx, slices.Concat(argv, c.options, v.door.options)...)
	if err != nil {
		return nil, err
	}
	socket, err := server.File()
	if err != nil {
		return nil, err
	}
	defer socket.Close()
	sshd.Stdin, sshd.Stdout, sshd.Stderr = socket, socket, log
	hidden := []string{"/dev/log"} // hosts.deny refusals go to syslog despite -e, and fail2ban counts them
	if c.command != "" {           // logind would start user services that outlive the test and keep the account busy
		hidden = []string{"/run/dbus/system_bus_socket", "/run/systemd/io.systemd.Login"}
	}
	mounts, err := newMountsWithout(hidden)
	if err != nil {
		return nil, err
	}
	defer mounts.close()
	return sshd, mounts.do(sshd.Start)
}

// talk runs the ssh client against the temporary sshd, whose process id is pid.
func (c *visit) talk(connection net.Conn, name string, pid int) error {
	var isGreeted atomic.Bool
	config := &ssh.ClientConfig{User: name, HostKeyCallback: func(string, net.Addr, ssh.PublicKey) error {
		isGreeted.Store(true) // any host key is fine: settle started the server
		return nil
	}}
	algorithms := ssh.SupportedAlgorithms()
	config.KeyExchanges, config.HostKeyAlgorithms = algorithms.KeyExchanges, append([]string{ssh.KeyAlgoED25519}, algorithms.HostKeys...)
	if c.key != nil {
		config.Auth = []ssh.AuthMethod{ssh.PublicKeys(c.key)}
	}
	inside, channels, requests, err := ssh.NewClientConn(connection, "", config)
	c.isGreeted, c.isInside = isGreeted.Load(), err == nil
	if err != nil || c.command == "" {
		return err
	}
	session, err := ssh.NewClient(inside, channels, requests).NewSession()
	if err != nil {
		return err
	}
	input, err := session.StdinPipe()
	if err != nil {
		return err
	}
	output := &promptWatch{onPrompt: func() {
		killSudo(pid)
		input.Close()
	}}
	if !strings.Contains(c.command, prompt) { // a shell startup file may block reading stdin
		input.Close()
	}
	session.Stdout, session.Stderr = output, output
	err = session.Run(c.command)
	c.output = output.text.String()
	return err
}

var (
	refusedUser = model.Pattern(`not allowed because (?:.*listed in )?([^\r\n]*)`)
	noSession   = model.Pattern(`PAM: pam_open_session\(\): [^\r\n]*`)
	chatter     = model.Pattern(`^(debug\d|Connection (from|closed|reset)|Received disc|Disconnected|Failed |Postponed |Accepted |` +
		`WARNING: connection from|User child|Starting session|Close session|Closing conn|Transferred|Read error|Environment:|  |sudo: unable to resolve)`)
)

// explainRefusal searches sshd's log for a reason to reject the user regardless of key. It returns "" if there is none.
func explainRefusal(log string) string {
	if found := refusedUser().FindStringSubmatch(log); found != nil {
		return "sshd refuses the user" + inBrackets(found[1])
	}
	if strings.Contains(log, "refused by tcp wrapper") {
		return "sshd refuses the address (hosts.deny)"
	}
	return ""
}

// explainSilence returns the test result for a connection that failed before sshd sent its host key.
func explainSilence(c *visit) error {
	unmatched, ok := errors.AsType[*ssh.AlgorithmNegotiationError](c.err)
	if !ok {
		return errors.New("the private sshd does not answer" + inBrackets(findComplaint(c.log)))
	}
	offer := strings.Join(unmatched.RequestedAlgorithms, ",")
	if strings.Contains(offer, "umac") || strings.Contains(offer, "group18") { // OpenSSH clients support these, but Go's does not
		return errors.New("the test has none of the algorithms of sshd" + inBrackets(offer))
	}
	return refusal("sshd offers only outdated algorithms" + inBrackets(offer))
}

// findComplaint returns the first log line that does not occur in a successful login, or "".
func findComplaint(log string) string {
	for line := range strings.Lines(log) {
		if text := strings.TrimSpace(line); text != "" && !chatter().MatchString(line) {
			return strings.TrimSuffix(text, " [preauth]")
		}
	}
	return ""
}
