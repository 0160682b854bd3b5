package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Statuses returns each machine's status as of the call or later.
//
// A JetStream consumer is not a snapshot: a status that is replaced during the read moves to the end of the stream. So
// Statuses counts distinct machines, not messages, to detect the end.
func (c *Conn) Statuses(ctx context.Context) ([]Message, error) {
	r, err := c.newReader(ctx, "KV_"+c.status(), jetstream.ConsumerConfig{DeliverPolicy: jetstream.DeliverLastPerSubjectPolicy, FilterSubject: c.StatusSubject(">")})
	if err != nil {
		return nil, err
	}
	defer r.close(ctx)
	newest := make(map[string]*Message, r.pending) // nil for a deleted status
	for want := r.pending; ; {
		if uint64(len(newest)) >= want || r.pending == 0 {
			stream, err := r.js.Stream(ctx, r.stream)
			if err != nil {
				return nil, r.failure(err)
			}
			if want = stream.CachedInfo().State.NumSubjects; uint64(len(newest)) >= want {
				break
			}
		}
		msg, err := r.next(ctx)
		if err != nil {
			return nil, err
		}
		newest[msg.Subject()] = stored(msg)
	}
	all := make([]Message, 0, len(newest))
	for _, m := range newest {
		if m != nil {
			all = append(all, *m)
		}
	}
	return all, nil
}

// Reports calls each for every report stored since the given time, oldest first. name and machine may be NATS wildcards.
func (c *Conn) Reports(ctx context.Context, name, machine string, since time.Time, each func(*Message) error) error {
	r, err := c.newReader(ctx, c.runs(), jetstream.ConsumerConfig{DeliverPolicy: jetstream.DeliverByStartTimePolicy, OptStartTime: &since, FilterSubject: c.RunSubject(name, machine)})
	if err != nil {
		return err
	}
	defer r.close(ctx)
	for total := r.pending; r.pending > 0 && r.count < total; {
		msg, err := r.next(ctx)
		if err != nil {
			return err
		}
		if m := stored(msg); m != nil {
			if err := each(m); err != nil {
				return err
			}
		}
	}
	return nil
}

// pullLimit limits the bytes in flight to this client, because NATS disconnects slow consumers. The largest message must
// still fit.
func (c *Conn) pullLimit() jetstream.PullMaxBytes {
	return jetstream.PullMaxBytes(max(c.MaxPayload(), 1<<20) + spare)
}

// reader reads a stream through an ephemeral consumer. An ordered consumer would hide lost messages by restarting, and
// would linger on the server for five minutes.
type reader struct {
	conn             *Conn
	js               jetstream.JetStream
	stream, consumer string
	messages         jetstream.MessagesContext
	count            uint64 // messages received so far
	pending          uint64 // messages remaining, as last reported by the server
}

// consumerLimit is how long the server keeps an idle consumer, such as one blocked by a pager.
const consumerLimit = 10 * time.Minute

func (c *Conn) newReader(ctx context.Context, stream string, config jetstream.ConsumerConfig) (*reader, error) {
	js, err := c.jetStream()
	if err != nil {
		return nil, err
	}
	r := &reader{conn: c, js: js, stream: stream}
	config.AckPolicy, config.MemoryStorage, config.InactiveThreshold = jetstream.AckNonePolicy, true, consumerLimit
	consumer, err := js.CreateOrUpdateConsumer(ctx, stream, config)
	if err == nil {
		r.consumer, r.pending = consumer.CachedInfo().Name, consumer.CachedInfo().NumPending
		r.messages, err = consumer.Messages(c.pullLimit())
	}
	if err != nil {
		return nil, r.failure(err)
	}
	return r, nil
}

// next returns the next message. It fails when the connection is lost or stalls.
func (r *reader) next(ctx context.Context) (jetstream.Msg, error) {
	for end := time.Now().Add(requestLimit); ctx.Err() == nil; {
		msg, err := r.messages.Next(jetstream.NextMaxWait(time.Second))
		if errors.Is(err, nats.ErrTimeout) {
			if r.conn.Connected() && time.Now().Before(end) {
				continue
			}
			err = context.DeadlineExceeded
		}
		if err != nil {
			return nil, r.failure(err)
		}
		meta, err := msg.Metadata()
		if r.count++; err != nil || meta.Sequence.Consumer != r.count {
			return nil, r.failure(errors.New("messages were lost on the way: repeat the command"))
		}
		r.pending = meta.NumPending
		return msg, nil
	}
	return nil, r.failure(ctx.Err())
}

func (r *reader) failure(err error) error {
	return fmt.Errorf("read stream %s: %w", r.stream, r.conn.explain(err))
}

func (r *reader) close(ctx context.Context) {
	r.messages.Stop()
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer stop()
	_ = r.js.DeleteConsumer(ctx, r.stream, r.consumer) // on failure, the consumer expires by itself
}
