package server

import (
	"context"
	"errors"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

// AskController has the controller do its part of the resource id, and returns the response. After ctx is canceled, the
// response is still taken from the connection. Responses have no id, so the next query would otherwise get it.
func (g *Guest) AskController(ctx context.Context, id string, request []byte) ([]byte, error) {
	responded := make(chan *wire.Response, 1)
	go func() { responded <- g.link.call(ctx, wire.Call{ID: id, Request: request}, g.Beat) }()
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case r := <-responded:
		if r == nil {
			return nil, ErrClosed
		}
		if r.Error != "" {
			return nil, errors.New(r.Error)
		}
		return r.Data, nil
	}
}

// call sends a Call unless ctx is canceled, and returns the response or nil. Heartbeats detect a dead connection. A deadline
// could not, because the call may wait for the helpers of any number of other hosts.
func (l *Link) call(ctx context.Context, q wire.Call, beat wire.Beat) *wire.Response {
	l.asking.Lock()
	defer l.asking.Unlock()
	if ctx.Err() != nil {
		return nil
	}
	c := l.current.Load()
	go c.beat(beat)
	c.send(l.encode(wire.Message{Call: &q}))
	order, _ := c.receive(context.WithoutCancel(ctx)) // a closed connection gives no Response
	return order.Response
}

// SendHelperCounts sends the counters of the `provision` resources, for the controller's metrics.
func (g *Guest) SendHelperCounts(counts []runinfo.HelperCounts) {
	if len(counts) > 0 {
		g.link.Send(wire.Message{Helpers: counts})
	}
}
