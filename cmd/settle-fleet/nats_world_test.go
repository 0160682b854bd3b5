//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/agent"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/tier"
)

// natsServer returns the program nats-server: of NATS_SERVER, of PATH, or built
// from its own module.
var natsServer = sync.OnceValues(func() (string, error) {
	if path := os.Getenv("NATS_SERVER"); path != "" {
		return path, nil
	}
	if path, err := exec.LookPath("nats-server"); err == nil {
		return path, nil
	}
	cmd := exec.Command("go", "tool", "-n", "nats-server")
	cmd.Dir, cmd.Env = filepath.Join("testdata", "natsserver"), append(os.Environ(), "CGO_ENABLED=0")
	var complaints bytes.Buffer
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("build nats-server: %w\n%s", err, &complaints)
	}
	return strings.TrimSpace(string(out)), nil
})

// requireServer returns the program nats-server. Only the long tier starts it, or builds it.
func requireServer(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts a NATS server")
	}
	tier.RequireLong(t, "it starts a NATS server")
	program, err := natsServer()
	if err != nil {
		if os.Getenv("SETTLE_FLEET_NEEDS_NATS") != "" {
			t.Fatal(err)
		}
		t.Skip("no nats-server: set NATS_SERVER, or install it: ", err)
	}
	return program
}

var oneAccount = flag.Bool("one-account", false, "give the server one account, to measure the price of two; tests of permissions fail")

// world is a fleet on one host: a server, operators and machines, each machine
// with directories of its own.
type world struct {
	t      *testing.T
	dir    string
	port   int
	server *exec.Cmd

	operator string // public key
}

const siteManifest = `name: web
vars:
  root: {type: string, required: true}
resources:
  - file:
      - page:
          path: ${var.root}/page
          content: "one\n"
`

// newWorld starts a server with the configuration that settle-fleet prints, and
// publishes and opens web@1.
func newWorld(t *testing.T, jetstream string, machines ...string) *world {
	t.Helper()
	w := newEmptyWorld(t)
	joined := ""
	for _, m := range machines {
		joined += w.join(m)
	}
	w.begin(jetstream, joined)
	return w
}

// newEmptyWorld makes the keys of a fleet that has no server yet.
func newEmptyWorld(t *testing.T) *world {
	t.Helper()
	requireServer(t)
	if _, err := exec.LookPath("ssh-keygen"); err != nil {
		t.Skip("ssh-keygen is not installed (Debian package openssh-client)")
	}
	w := &world{t: t, dir: t.TempDir(), port: freePort(t)}
	w.sh("ssh-keygen -q -t ed25519 -N '' -C '' -f key && printf 'me@example.com %s\\n' \"$(cat key.pub)\" >allowed_signers")
	w.operator = strings.TrimSpace(w.ok("key", "op.nk"))
	w.write("op.json", fmt.Sprintf(`{"url": "nats://127.0.0.1:%d", "nkey": "op.nk"}`, w.port))
	w.write("site/settle.yaml", siteManifest)
	return w
}

// begin starts the server for the machines that join has printed, and opens web@1.
func (w *world) begin(jetstream, joined string) {
	w.t.Helper()
	w.write("machines.txt", joined)
	w.write("machines.conf", w.ok("permissions", "--from", "machines.txt"))
	accounts := w.ok("permissions", "--accounts", "--operator", w.operator)
	if *oneAccount {
		w.write("machines.conf", strings.Replace(w.read("machines.conf"), "[", "[{nkey: "+w.operator+"}", 1))
		accounts = "accounts {FLEET {jetstream: enabled, include machines.conf}}\n"
	}
	w.write("nats.conf", fmt.Sprintf("listen: \"127.0.0.1:%d\"\nauthorization {timeout: 60}\njetstream {store_dir: %q, %s}\n%s", w.port, w.path("store"), jetstream, accounts))
	w.start()
	w.t.Cleanup(w.kill)
	w.ok("init")
	w.ok("publish", "site", "--name", "web", "--sign", "key")
	w.ok("open", "web@1", "--sign", "key")
}

// syncEachMessage returns the setting that has the server sync each message, "" for a server
// before 2.10, such as Debian 12 has: it refuses the setting.
func syncEachMessage(t *testing.T) string {
	t.Helper()
	version, err := exec.Command(requireServer(t), "--version").Output()
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(version), "v2.9.") {
		return ""
	}
	return "sync_interval: always"
}

func freePort(t *testing.T) int {
	t.Helper()
	return loopback.Port(t)
}

// join makes a machine's directory and returns the line that join prints. The interval is so long
// that no round of its own falls into a test.
func (w *world) join(m string) string {
	line := w.ok("join", "--server", fmt.Sprintf("nats://127.0.0.1:%d", w.port), "--machine", m, "--releases", "web", "--dir", m, "--signers", "allowed_signers")
	w.sh("printf 'state: agent\\nsettle_state: settle\\nfetch_spread: 0\\ninterval: 100000h\\nlabels: {site: lab}\\n' >>" + m + "/fleet.yaml")
	w.write("site/hosts/"+m+".yaml", "root: "+w.path(m)+"\n")
	return line
}

func (w *world) path(name string) string { return filepath.Join(w.dir, name) }

func (w *world) write(name, text string) {
	w.t.Helper()
	if err := os.MkdirAll(filepath.Dir(w.path(name)), 0o755); err != nil {
		w.t.Fatal(err)
	}
	if err := os.WriteFile(w.path(name), []byte(text), 0o600); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) read(name string) string {
	w.t.Helper()
	text, err := os.ReadFile(w.path(name))
	if err != nil {
		w.t.Fatal(err)
	}
	return string(text)
}

func (w *world) sh(script string) {
	w.t.Helper()
	cmd := exec.Command("sh", "-euc", script)
	cmd.Dir = w.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		w.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// command is a program of this world. TestMain has put settle and settle-fleet into PATH.
func (w *world) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir = w.dir
	cmd.Env = append(os.Environ(), "SETTLE_FLEET_CONTEXT="+w.path("op.json"), "SETTLE_STATE_DIR="+w.path("settle-state"), "HOME="+w.dir)
	return cmd
}

// try runs settle-fleet and returns its output, both streams, and its exit code.
func (w *world) try(args ...string) (string, int) {
	w.t.Helper()
	var out output
	code := w.perform(&out, &out, args)
	return out.String(), code
}

// ok runs settle-fleet, which has to exit 0, and returns its standard output.
func (w *world) ok(args ...string) string {
	w.t.Helper()
	var out, complaints output
	if code := w.perform(&out, &complaints, args); code != 0 {
		w.t.Fatalf("settle-fleet %s exits %d\n%s%s", strings.Join(args, " "), code, &out, &complaints)
	}
	return out.String()
}

// perform runs settle-fleet. The commands of operators run in this process: to start a program
// takes longer than most of them, and a test that waits for machines repeats them.
func (w *world) perform(stdout, stderr io.Writer, args []string) int {
	w.t.Helper()
	if slices.Contains([]string{"agent", "adopt"}, args[0]) {
		cmd := w.command("settle-fleet", args...)
		cmd.Stdout, cmd.Stderr = stdout, stderr
		if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
			w.t.Fatal(err)
		}
		return cmd.ProcessState.ExitCode()
	}
	args = slices.Clone(args)
	for i := 1; i < len(args); i++ { // files are relative to the world
		if slices.Contains([]string{"publish", "key", "--sign", "--signers", "--from", "--dir"}, args[i-1]) && args[i][0] != '-' {
			args[i] = w.path(args[i])
		}
	}
	if !slices.Contains([]string{"key", "join", "permissions"}, args[0]) {
		args = append(args, "--context", w.path("op.json"))
	}
	return run(args, nil, stdout, stderr)
}

// output keeps what several goroutines write.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// round does one round of a machine's agent, which has to exit 0, and returns
// what it says.
func (w *world) round(m string) string {
	w.t.Helper()
	out, code := w.try("agent", "--once", "--config", m+"/fleet.yaml")
	if code != 0 {
		w.t.Fatalf("the agent of %s exits %d\n%s", m, code, out)
	}
	return out
}

// writeRollout signs a rollout and writes it, also one that the commands would refuse.
func (w *world) writeRollout(r *release.Rollout) {
	w.t.Helper()
	operator := w.operatorConn()
	_, revision, err := readRollout(w.t.Context(), operator, r.Name)
	var signed *release.Signed
	if err == nil {
		signed, err = (&signFlags{Sign: []string{w.path("key")}}).sign(w.t.Context(), release.RolloutNamespace, r.Encode())
	}
	if err == nil {
		_, err = operator.PutRollout(w.t.Context(), r.Name, signed, revision)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// agent returns the agent of a machine, which works in this process and logs to said.
func (w *world) agent(m string, said io.Writer) *agent.Agent {
	w.t.Helper()
	built, err := newAgent(w.t.Context(), &app{out: io.Discard, err: io.Discard, log: &logger{out: said}, settleProgram: "settle"}, w.path(m+"/fleet.yaml"), false)
	if err != nil {
		w.t.Fatal(err)
	}
	return built
}

// start starts the server and waits until it answers.
func (w *world) start() {
	w.t.Helper()
	program, err := natsServer()
	if err != nil {
		w.t.Fatal(err)
	}
	log, err := os.OpenFile(w.path("server.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		w.t.Fatal(err)
	}
	defer log.Close()
	w.server = exec.Command(program, "-c", w.path("nats.conf"))
	w.server.Dir, w.server.Stdout, w.server.Stderr = w.dir, log, log
	if err := w.server.Start(); err != nil {
		w.t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(context.Background(), time.Minute)
	defer stop()
	for {
		if strings.Count(w.read("server.log"), "Server is ready") == strings.Count(w.read("server.log"), "Starting nats-server") {
			if conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", w.port)); err == nil {
				_ = conn.Close() // it only had to open
				return
			}
		}
		select {
		case <-ctx.Done():
			w.t.Fatalf("the server does not start:\n%s", w.read("server.log"))
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// reload gives the server other machines.
func (w *world) reload(machines string) {
	w.t.Helper()
	w.write("machines.conf", machines)
	if err := w.server.Process.Signal(syscall.SIGHUP); err != nil {
		w.t.Fatal(err)
	}
}

// kill ends the server as a power loss does.
func (w *world) kill() {
	if w.server != nil {
		_ = w.server.Process.Kill() // it may have ended
		_ = w.server.Wait()         // it was killed
		w.server = nil
	}
}

// operatorConn is a connection with the rights of an operator.
func (w *world) operatorConn() *bus.Conn {
	w.t.Helper()
	c, err := bus.LoadContext(w.path("op.json"))
	if err != nil {
		w.t.Fatal(err)
	}
	conn, err := bus.Connect(c, "demo", bus.Options{Name: "operator"})
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(conn.Close)
	return conn
}
