//go:build unix

package main

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net/http/httptest"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

// admin returns JetStream as an administrator sees it.
func (w *world) admin() jetstream.JetStream {
	w.t.Helper()
	key, err := nats.NkeyOptionFromSeed(w.path("op.nk"))
	if err != nil {
		w.t.Fatal(err)
	}
	nc, err := nats.Connect(fmt.Sprintf("nats://127.0.0.1:%d", w.port), key, nats.Timeout(time.Minute))
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	if err != nil {
		w.t.Fatal(err)
	}
	return js
}

func (w *world) stream(name string) (stream jetstream.Stream) {
	w.t.Helper()
	admin := w.admin()
	w.until(func() bool { // a cluster does not answer during an election
		stream, _ = admin.Stream(w.t.Context(), name)
		return stream != nil
	})
	return stream
}

// configure restarts the server with one more setting.
func (w *world) configure(setting string) {
	w.t.Helper()
	w.kill()
	w.write("nats.conf", w.read("nats.conf")+setting+"\n")
	w.start()
}

func TestInitKeepsTheCopiesAndLimitsOfACluster(t *testing.T) {
	t.Parallel()
	w, servers := newCluster(t)
	initSays := func(want string, flags ...string) {
		w.until(func() bool { // a cluster needs a moment for its elections
			out, code := w.try(append([]string{"init"}, flags...)...)
			if code == 0 && !strings.Contains(out, want) {
				t.Errorf("init %v says\n%s", flags, out)
			}
			return code == 0
		})
	}
	initSays("3 servers keep a copy")
	config := w.stream("settle_demo_runs").CachedInfo().Config
	config.MaxAge = 24 * time.Hour
	w.until(func() bool {
		_, err := w.admin().UpdateStream(t.Context(), config)
		return err == nil
	})
	initSays("3 servers keep a copy")
	for _, name := range []string{"KV_settle_demo_want", "KV_settle_demo_status", "OBJ_settle_demo_bundles", "settle_demo_runs"} {
		if got := w.stream(name).CachedInfo().Config.Replicas; got != 3 {
			t.Errorf("%s has %d copies", name, got)
		}
	}
	initSays("2 servers keep a copy", "--replicas", "2")
	initSays("2 servers keep a copy")
	if got := w.stream("settle_demo_runs").CachedInfo().Config; got.MaxAge != config.MaxAge || got.Replicas != 2 {
		t.Errorf("reports are kept for %v on %d servers", got.MaxAge, got.Replicas)
	}
	w.untilRefused("init --replicas 5", exitUnwritten, "too few servers can hold a copy")
	servers[1].end(syscall.SIGKILL)
	servers[2].end(syscall.SIGKILL)
	w.untilRefused("init", exitUnwritten, "most of the servers that hold a copy must be up")
}

// A server that holds a copy describes a stream without a leader as if all were well. With two
// copies on three servers, chance decides whether the last server holds one. With three it does.
func TestInitRefusesAStreamWithoutALeader(t *testing.T) {
	t.Parallel()
	w, servers := newCluster(t)
	w.until(func() bool {
		_, code := w.try("init")
		return code == 0
	})
	admin := w.admin()
	servers[1].end(syscall.SIGKILL)
	servers[2].end(syscall.SIGKILL)
	for _, name := range []string{"KV_settle_demo_want", "KV_settle_demo_status", "OBJ_settle_demo_bundles", "settle_demo_runs"} {
		w.until(func() bool {
			stream, err := admin.Stream(t.Context(), name)
			return err == nil && stream.CachedInfo().Cluster.Leader == ""
		})
	}
	const reason = "most of the servers that hold a copy must be up"
	if out, code := w.try("init"); code != exitUnwritten || !strings.Contains(out, reason) {
		t.Errorf("init exits %d:\n%s", code, out)
	}
}

// newCluster starts three servers. The operator connects to the first.
func newCluster(t *testing.T) (*world, []*process) {
	t.Helper()
	w := newEmptyWorld(t)
	w.write("machines.conf", "users: []\n")
	accounts := w.ok("permissions", "--accounts", "--operator", w.operator)
	program, _ := natsServer() // newEmptyWorld has found it
	routes := []int{freePort(t), freePort(t), freePort(t)}
	var servers []*process
	for i, port := range []int{w.port, -1, -1} {
		w.write(fmt.Sprint(i, ".conf"), fmt.Sprintf(`server_name: n%d
listen: "127.0.0.1:%d"
authorization {timeout: 60}
jetstream {store_dir: "store%[1]d"}
cluster {name: c, listen: "127.0.0.1:%[3]d", routes: ["nats://127.0.0.1:%d", "nats://127.0.0.1:%d", "nats://127.0.0.1:%d"]}
%s`, i, port, routes[i], routes[0], routes[1], routes[2], accounts))
		servers = append(servers, w.spawn(program, "-c", fmt.Sprint(i, ".conf")))
	}
	return w, servers
}

// untilRefused repeats a command until it fails for a reason: the servers of a cluster learn of a change one by one.
func (w *world) untilRefused(command string, exit int, reason string) {
	w.t.Helper()
	w.until(func() bool {
		out, code := w.try(strings.Fields(command)...)
		w.t.Log(out)
		return code == exit && strings.Contains(out, reason)
	})
}

// The statuses need several pulls, and are replaced between them.
func TestEveryStatusIsReadOnceWhileStatusesChange(t *testing.T) {
	t.Parallel()
	const machines = 400
	w := newWorld(t, "", "web1")
	conn, text := w.operatorConn(), make([]byte, 8<<10)
	put := func(ctx context.Context, i int) {
		if _, err := conn.Publish(ctx, conn.StatusSubject(fmt.Sprint("m", i%machines)), nil, text); err != nil && ctx.Err() == nil {
			t.Error(err)
		}
	}
	for i := range machines {
		put(t.Context(), i)
	}
	ctx, stop := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	defer writer.Wait()
	defer stop()
	writer.Go(func() {
		for i := 0; ctx.Err() == nil; i += 151 {
			put(ctx, i)
		}
	})
	reader := w.operatorConn()
	for range 8 {
		messages, err := reader.Statuses(ctx)
		seen := map[string]bool{}
		for _, m := range messages {
			seen[m.Subject] = true
		}
		if err != nil || len(seen) != machines || len(messages) != machines {
			t.Fatalf("%d statuses of %d machines: %v", len(messages), len(seen), err)
		}
	}
}

func TestReportsAreReadInPortions(t *testing.T) {
	t.Parallel()
	const reports = 120
	w := newWorld(t, "", "web1")
	w.configure("max_pending: 3MB")
	conn, read := w.operatorConn(), 0
	for i := range reports {
		if _, err := conn.Publish(t.Context(), conn.RunSubject("web", fmt.Sprint("m", i)), nil, make([]byte, 200<<10)); err != nil {
			t.Fatal(err)
		}
	}
	err := conn.Reports(t.Context(), "*", ">", time.Unix(1, 0), func(*bus.Message) error { read++; return nil })
	if err != nil || read != reports {
		t.Errorf("%d reports were read: %v", read, err)
	}
}

func TestABundleIsUploadedOnceAndInPartsThatFit(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.configure("max_payload: 32KB")
	blob := make([]byte, 100<<10)
	_, _ = rand.Read(blob) // never fails
	w.write("site/blob", string(blob))
	w.publishWith("")
	before := w.stream("OBJ_settle_demo_bundles").CachedInfo().State.LastSeq
	w.ok("publish", "site", "--name", "staging", "--sign", "key")
	bundles := w.stream("OBJ_settle_demo_bundles")
	if after := bundles.CachedInfo().State.LastSeq; after != before {
		t.Errorf("the same bundle has added %d messages", after-before)
	}
	// A lost part is not held against the release, and publishing repairs it.
	if err := bundles.DeleteMsg(t.Context(), before-1); err != nil {
		t.Fatal(err)
	}
	w.ok("open", "web@2", "--sign", "key")
	w.says("agent --once --config web1/fleet.yaml", exitUnreadable, "the server lacks a part of it")
	w.says("publish --renew web@2 --sign key", exitUnwritten, "no longer has the bundle")
	w.publishWith("")
	w.says("agent --once --config web1/fleet.yaml", 0, "accepted release=web@2")
}

// The link holds the first chunk for longer than the library waits by default.
func TestPublishOverASlowLink(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	link := newProxy(t, w.port)
	w.write("op.json", strings.Replace(w.read("op.json"), fmt.Sprint(w.port), fmt.Sprint(link.port), 1))
	conn := w.operatorConn()
	const size, pieces = 1 << 20, 12 // the pieces before the upload are questions and their answers
	var hold sync.Once
	link.set(func(n int64, _ bool) (bool, error) {
		if n > pieces {
			hold.Do(func() { <-time.After(6 * time.Second) })
		}
		return false, nil
	})
	r := &release.Release{Name: "slow", Version: 1, Digest: "sha256:" + strings.Repeat("0", 64)}
	if err := conn.PutRelease(t.Context(), r, &release.Signed{}, make([]byte, 16*size)); err != nil {
		t.Error(err)
	}
}

func TestReportsArriveAfterAPurge(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.round("web1")
	if err := w.stream("settle_demo_runs").Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.sh("rm web1/page")
	if out := w.round("web1"); len(w.toldRuns("web1")) != 2 {
		t.Errorf("the server has %v\n%s", w.toldRuns("web1"), out)
	}
}

func TestExpiredReportsAreNotSentAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.round("web1")
	old := w.toldRuns("web1")
	if err := w.stream("settle_demo_runs").Purge(t.Context()); err != nil { // as their age would
		t.Fatal(err)
	}
	var said output
	later := w.agent("web1", &said)
	defer later.Conn.Close()
	later.Now = func() time.Time { return time.Now().Add(bus.MaxAge + time.Hour) }
	later.Round(t.Context())
	later.Round(t.Context())
	w.sh("rm web1/page")
	later.Round(t.Context())
	if now := w.toldRuns("web1"); len(now) != 1 || now[0] == old[0] || strings.Contains(said.String(), "sent again") {
		t.Errorf("after %v the server has %v\n%s", old, now, &said)
	}
}

func TestAControllerIgnoresAReplicaThatLags(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	conn := w.operatorConn()
	r, revision, err := readRollout(t.Context(), conn, "web")
	if err != nil {
		t.Fatal(err)
	}
	for own, ends := range map[uint64]bool{revision + 1: false, revision: false, revision - 1: true} {
		if err := (&driver{conn: conn, rollout: r, revision: own}).lookForOther(t.Context()); (err != nil) != ends {
			t.Errorf("a controller at revision %d reads %d: %v", own, revision, err)
		}
	}
}

func TestOperatorsLearnWhatIsWrongWithTheServer(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.says("machines --fleet other", exitUnreadable, "the server has no fleet other: check --fleet, or run settle-fleet init")
	w.write("site/copy", w.read("op.nk"))
	w.says("publish site --name web --sign key", exitInvalid, `"copy" is the operator's NATS credential`)
	conn := w.operatorConn()
	w.kill()
	w.until(func() bool { return !conn.Connected() })
	if _, err := conn.Statuses(t.Context()); err == nil || !strings.Contains(err.Error(), "not connected to NATS") {
		t.Errorf("without a server: %v", err)
	}
	w.says("machines", exitUnreadable, "no server answers: check that nats-server runs")
}

func TestAnAgentSaysWhyItCannotConnect(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.writeCertificate()
	w.configure(`tls {cert_file: "server.pem", key_file: "server.key", timeout: 60}`)
	w.write("op.json", strings.Replace(w.read("op.json"), "{", `{"ca": "server.pem", `, 1))
	agent := w.spawn("settle-fleet", "agent", "--config", "web1/fleet.yaml")
	w.until(func() bool { return strings.Contains(agent.said.String(), "certificate signed by unknown authority") })
	join := w.spawn("settle-fleet", "join", "--server", fmt.Sprint("tls://127.0.0.1:", w.port), "--ca", "server.pem", "--releases", "web", "--dir", "web1")
	if err := join.Wait(); err != nil {
		t.Fatal(err)
	}
	w.untilListed("web1", "web@1   ok")
}

// writeCertificate writes a self-signed certificate for 127.0.0.1, and its key.
func (w *world) writeCertificate() {
	w.t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		w.t.Fatal(err)
	}
	w.write("server.key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	w.write("server.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
}

// A reload lowers the limit without telling clients, and the library gives up after the server's error.
func TestAnAgentOutlastsAClosedConnection(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	agent := w.listen("web1", "web@1")
	w.publishWith(step("seq 3000; false"))
	w.write("nats.conf", w.read("nats.conf")+"max_payload: 8KB\n")
	if err := w.server.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	w.until(func() bool { return strings.Contains(w.read("server.log"), "Reloaded server") })
	w.ok("open", "web@2", "--sign", "key")
	w.untilListed("web1", "web@2   failed")
	if !strings.Contains(agent.said.String(), "the server has closed the connection") {
		t.Error("the connection was not closed")
	}
}

// onTerminal runs shell text on a terminal, and returns the process and its keyboard.
func (w *world) onTerminal(text string) (*process, io.Writer) {
	w.t.Helper()
	if _, err := exec.LookPath("script"); err != nil || runtime.GOOS != "linux" {
		w.t.Skip("needs script of util-linux")
	}
	p := &process{Cmd: w.command("script", "-qec", text, "/dev/null")}
	p.Stdout = &p.said
	keyboard, err := p.StdinPipe()
	if err == nil {
		err = p.Start()
	}
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { p.end(syscall.SIGKILL) })
	return p, keyboard
}

func TestOnATerminal(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.round("web1")
	w.sh("ssh-keygen -q -p -a 1 -P '' -N sesame -f key")
	p, keyboard := w.onTerminal("DISPLAY=:none SSH_ASKPASS=/none SSH_AUTH_SOCK= settle-fleet publish site --name web --sign key && settle-fleet machines")
	w.until(func() bool { return strings.Contains(p.said.String(), "passphrase") })
	fmt.Fprintln(keyboard, "sesame")
	if err := p.Wait(); err != nil || !strings.Contains(p.said.String(), "MACHINE   RELEASE   STATE   NOTES   LAST CONTACT   AGENT") {
		t.Errorf("%v\n%s", err, &p.said)
	}
}
