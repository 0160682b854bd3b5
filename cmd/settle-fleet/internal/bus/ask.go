package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"
)

func (c *Conn) doSubject() string { return "settle." + c.Fleet + ".do" }

// Answer calls answer with each request and sends back the text that it returns. A nil answer sends
// nothing: the request is for other machines.
func (c *Conn) Answer(answer func(request []byte) []byte) error {
	_, err := c.nc.Subscribe(c.doSubject(), func(m *nats.Msg) {
		if text := answer(m.Data); text != nil && m.Reply != "" {
			_ = m.Respond(text) // a machine that cannot answer is listed without an answer
		}
	})
	if err != nil {
		return fmt.Errorf("listen for requests: %w", err)
	}
	return nil
}

// Ask sends a request to all machines and calls each with every answer until it
// returns false or the context ends.
func (c *Conn) Ask(ctx context.Context, request []byte, each func(answer []byte) bool) error {
	inbox := c.nc.NewInbox()
	answers, err := c.nc.SubscribeSync(inbox)
	if err != nil {
		return fmt.Errorf("ask the machines: %w", err)
	}
	defer func() { _ = answers.Unsubscribe() }() // the connection ends soon
	// 10,000 answers arrive at once: the default limits are for a trickle.
	if err := answers.SetPendingLimits(-1, -1); err != nil {
		return fmt.Errorf("ask the machines: %w", err)
	}
	if err := c.nc.PublishRequest(c.doSubject(), inbox, request); err != nil {
		return fmt.Errorf("ask the machines: %w", c.explain(err))
	}
	for {
		m, err := answers.NextMsgWithContext(ctx)
		switch {
		case ctx.Err() != nil, errors.Is(err, nats.ErrNoResponders): // no machine listens
			return nil
		case err != nil:
			return fmt.Errorf("ask the machines: %w", err)
		case !each(m.Data):
			return nil
		}
	}
}

// Send sends a request to all machines and waits for no answer.
func (c *Conn) Send(request []byte) error {
	if err := c.nc.Publish(c.doSubject(), request); err != nil {
		return fmt.Errorf("ask the machines: %w", c.explain(err))
	}
	return nil
}
