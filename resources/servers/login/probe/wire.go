package probe

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"
)

// wire is a simulated network: the client in one namespace, and the host's interface and addresses in another.
type wire struct {
	client          netip.Addr
	outside, inside *namespace // client and server side; identical for a local client
	listeners       map[netip.AddrPort]*listener
}

type listener struct {
	socket *net.TCPListener
	turn   sync.Mutex // so that each caller accepts its own connection
}

// Each end has a static neighbour entry for the other's MAC address, unless route.neighbour is set.
const insideHardware, outsideHardware = "02:00:00:00:00:01", "02:00:00:00:00:02"

// newWire creates a simulated network that listens on the given sshd addresses.
func newWire(ctx context.Context, r route, doors []door) (_ *wire, err error) {
	w := &wire{client: r.client, listeners: map[netip.AddrPort]*listener{}}
	if w.inside, err = newNetwork(); err != nil {
		return nil, err
	}
	w.outside = w.inside
	if err = w.link(ctx, r, doors); err == nil {
		err = w.inside.do(func() error { return w.listen(ctx, doors) })
	}
	if err != nil {
		w.close()
		return nil, fmt.Errorf("make a network for the test: %w", err)
	}
	return w, nil
}

func (w *wire) link(ctx context.Context, r route, doors []door) error {
	device, inside := r.device, []string{"link set lo up"}
	if device == "lo" {
		for _, d := range doors {
			inside = append(inside, addAddress(d.at.Addr(), device))
		}
		return configure(ctx, w.inside, append(inside, addAddress(w.client, device)))
	}
	other, err := newNetwork()
	if err != nil {
		return err
	}
	w.outside = other
	inside = append(inside,
		fmt.Sprintf("link add name %s address %s type veth peer name client address %s netns %d", device, insideHardware, outsideHardware, other.thread),
		"link set dev "+device+" up")
	outside := []string{"link set lo up", "link set client up", addAddress(w.client, "client")}
	for _, d := range doors {
		inside = append(inside, addAddress(d.at.Addr(), device))
		outside = append(outside, addNeighbour(d.at.Addr(), insideHardware, "client"))
	}
	back := addNeighbour(w.client, outsideHardware, device)
	if r.neighbour.IsValid() {
		back = fmt.Sprintf("route replace %s dev %s\nroute replace %s via %[1]s dev %[2]s onlink", r.neighbour, device, w.client)
		outside = append(outside, addAddress(r.neighbour, "client"))
	}
	if err := configure(ctx, w.inside, append(inside, back)); err != nil {
		return err
	}
	return configure(ctx, w.outside, outside)
}

func addAddress(address netip.Addr, device string) string {
	line := fmt.Sprintf("address replace %s/%d dev %s", address, address.BitLen(), device)
	if address.Is6() {
		line += " nodad"
	}
	return line
}

func addNeighbour(address netip.Addr, hardware, device string) string {
	return fmt.Sprintf("route replace %s dev %s\nneighbour replace %[1]s dev %[2]s lladdr %s", address, device, hardware)
}

func configure(ctx context.Context, n *namespace, lines []string) error {
	return feed(ctx, n, strings.Join(lines, "\n")+"\n", "ip", "-batch", "-")
}

// feed runs a program in a namespace, with input on stdin.
func feed(ctx context.Context, n *namespace, input string, argv ...string) error {
	return n.do(func() error {
		_, err := run(ctx, input, argv...)
		return err
	})
}

func (w *wire) listen(ctx context.Context, doors []door) error {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // sshd expects a plain socket
	for _, d := range doors {
		socket, err := config.Listen(ctx, "tcp", d.at.String())
		if err != nil {
			return err
		}
		w.listeners[d.at] = &listener{socket: socket.(*net.TCPListener)}
	}
	return nil
}

// connect opens a connection from the simulated client to at, and returns both ends.
func (w *wire) connect(ctx context.Context, at netip.AddrPort, patience time.Duration) (client net.Conn, server *net.TCPConn, err error) {
	l := w.listeners[at]
	l.turn.Lock()
	defer l.turn.Unlock()
	dialer := net.Dialer{Timeout: patience, LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(w.client, 0))}
	err = w.outside.do(func() (err error) {
		client, err = dialer.DialContext(ctx, "tcp", at.String()) // dialing one literal address stays on this thread
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	_ = l.socket.SetDeadline(time.Now().Add(patience)) // the socket is open
	if server, err = l.socket.AcceptTCP(); err != nil {
		client.Close()
		return nil, nil, err
	}
	return client, server, nil
}

// knock returns nil if the simulated client can connect to at.
func (w *wire) knock(ctx context.Context, at netip.AddrPort, patience time.Duration) error {
	client, server, err := w.connect(ctx, at, patience)
	if err != nil {
		return err
	}
	_ = server.SetLinger(0) // a lingering socket would keep the namespace alive
	server.Close()
	return client.Close()
}

func (w *wire) close() {
	for _, l := range w.listeners {
		l.socket.Close()
	}
	if w.outside != w.inside {
		w.outside.close()
	}
	w.inside.close()
}
