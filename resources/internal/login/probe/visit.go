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

// visit is one connection to a private sshd.
type visit struct {
	options []string   // of sshd, beyond those of its door
	key     ssh.Signer // nil only names the user
	command string     // to run after a login; only a visit with a command reaches the logs

	isGreeted bool   // sshd has shown its host key
	isInside  bool   // it has taken the signature, and PAM has admitted the account
	log       string // of sshd
	output    string // of the command
	err       error  // of the client
}

// offer shows sshd a public key, which logs nobody in. Without a key it only asks whether sshd refuses the user.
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

// offeredKey is a public key without its private half. sshd asks for a signature only if it accepts the key.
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

// logIn logs the user in with a new key that only this sshd takes, and has the shell run a command.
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

// word is what the shell of a login prints.
const word = "settle-access-test"

// judgeLogin returns why a visit with a command has not made the user root, or nil.
func (v *visitor) judgeLogin(c *visit) error {
	switch {
	case c.err == nil && strings.Contains(c.output, word):
		return nil
	case v.sudo == untilPrompt && awaitsPerson().MatchString(c.output):
		return nil
	case strings.Contains(c.log, "Partial publickey"), strings.Contains(c.output, "Password change required"): // a person goes on from here
		return nil
	case c.isInside && enforcesSELinux(): // its policy gives a session only to the sshd of the service
		return nil
	case c.isInside:
		return refusal("the login gets no shell as root" + inBrackets(cmp.Or(findComplaint(c.output), findComplaint(c.log))))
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

// visit starts a private sshd, and talks to it. An error says that the visit has not taken place.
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
	_ = sshd.Wait() // it fails whenever its client leaves
	c.log = log.String()
	if ctx.Err() != nil {
		return fmt.Errorf("the private sshd has not answered within %s", programLimit)
	}
	return nil
}

// startSSHD hands a connection to a new sshd. The first value of a setting counts, so those of the test come first.
func (v *visitor) startSSHD(ctx context.Context, c *visit, server *net.TCPConn, log io.Writer) (*exec.Cmd, error) {
	defer server.Close()
	argv := []string{"sshd", "-i", "-e", "-oLogLevel=DEBUG1", "-oPermitEmptyPasswords=no"} // PAM would count an empty one as wrong
	if strings.Contains(v.settings.Get("kexalgorithms"), "sntrup761") {
		argv = append(argv, "-oKexAlgorithms=curve25519-sha256") // each ssh has the former, but Go's client lacks it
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
	hidden := []string{"/dev/log"} // -e does not hold for hosts.deny, whose refusals fail2ban counts
	if c.command != "" {           // logind would start the services of the user, which outlive the test and keep the account busy
		hidden = []string{"/run/dbus/system_bus_socket", "/run/systemd/io.systemd.Login"}
	}
	mounts, err := newMountsWithout(hidden)
	if err != nil {
		return nil, err
	}
	defer mounts.close()
	return sshd, mounts.do(sshd.Start)
}

// talk is the client of the sshd with a pid.
func (c *visit) talk(connection net.Conn, name string, pid int) error {
	var isGreeted atomic.Bool
	config := &ssh.ClientConfig{User: name, HostKeyCallback: func(string, net.Addr, ssh.PublicKey) error {
		isGreeted.Store(true) // the server is a child of settle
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
	if !strings.Contains(c.command, prompt) { // a start-up file of the shell may read a line
		input.Close()
	}
	session.Stdout, session.Stderr = output, output
	err = session.Run(c.command)
	c.output = output.text.String()
	return err
}

var (
	refusedUser = model.Pattern(`not allowed because (?:.*listed in )?([^\r\n]*)`)
	chatter     = model.Pattern(`^(debug\d|Connection (from|closed|reset)|Received disc|Disconnected|Failed |Postponed |Accepted |` +
		`WARNING: connection from|User child|Starting session|Close session|Closing conn|Transferred|Read error|Environment:|  |sudo: unable to resolve)`)
)

// explainRefusal returns why the log of sshd says that it refuses a user with any key, or "".
func explainRefusal(log string) string {
	if found := refusedUser().FindStringSubmatch(log); found != nil {
		return "sshd refuses the user" + inBrackets(found[1])
	}
	if strings.Contains(log, "refused by tcp wrapper") {
		return "sshd refuses the address (hosts.deny)"
	}
	return ""
}

// explainSilence returns the answer for an sshd that has not come as far as its host key.
func explainSilence(c *visit) error {
	unmatched, ok := errors.AsType[*ssh.AlgorithmNegotiationError](c.err)
	if !ok {
		return errors.New("the private sshd does not answer" + inBrackets(findComplaint(c.log)))
	}
	offer := strings.Join(unmatched.RequestedAlgorithms, ",")
	if strings.Contains(offer, "umac") || strings.Contains(offer, "group18") { // ssh has these, but Go's client lacks them
		return errors.New("the test has none of the algorithms of sshd" + inBrackets(offer))
	}
	return refusal("sshd offers only outdated algorithms" + inBrackets(offer))
}

// findComplaint returns the first line of a log that a good login lacks, or "".
func findComplaint(log string) string {
	for line := range strings.Lines(log) {
		if text := strings.TrimSpace(line); text != "" && !chatter().MatchString(line) {
			return strings.TrimSuffix(text, " [preauth]")
		}
	}
	return ""
}
