package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
)

// How long and how many reports the stream keeps.
const (
	MaxAge     = 90 * 24 * time.Hour
	maxReports = 1000
	duplicates = 10 * time.Minute
)

func (c *Conn) jetStream() (jetstream.JetStream, error) {
	if !c.nc.IsConnected() {
		return nil, c.offline()
	}
	if c.domain != "" {
		return jetstream.NewWithDomain(c.nc, c.domain)
	}
	return jetstream.New(c.nc)
}

// Codes of a cluster that lacks servers.
const (
	errNoPeers     = 10005
	errUnavailable = 10008
)

// checkServers is the advice for a stream that does not answer.
const checkServers = "check it; in a cluster, most of the servers that hold a copy must be up"

// explain replaces the library's words for a server that is down or was not prepared.
func (c *Conn) explain(err error) error {
	var code jetstream.ErrorCode
	if api, ok := errors.AsType[*jetstream.APIError](err); ok {
		code = api.ErrorCode
	}
	switch {
	case errors.Is(err, nats.ErrReconnectBufExceeded), err != nil && !c.nc.IsConnected():
		return c.offline()
	case errors.Is(err, jetstream.ErrStreamNotFound), errors.Is(err, jetstream.ErrBucketNotFound):
		return fmt.Errorf("the server has no fleet %s: check --fleet, or run settle-fleet init", c.Fleet)
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("the NATS server did not answer in time: " + checkServers)
	case code == errUnavailable, errors.Is(err, jetstream.ErrNoStreamResponse):
		return errors.New("the store of the NATS server is not available: " + checkServers)
	case code == errNoPeers:
		return fmt.Errorf("too few servers can hold a copy: start all servers, or give init a smaller --replicas: %w", err)
	}
	return err
}

// PutRelease uploads a bundle and creates its release. The bundle may be nil when the server
// has it. A version that is there is never replaced.
func (c *Conn) PutRelease(ctx context.Context, r *release.Release, signed *release.Signed, packed []byte) error {
	js, err := c.jetStream()
	if err != nil {
		return err
	}
	if err := c.putBundle(ctx, js, r, packed); err != nil {
		return err
	}
	bucket, err := js.KeyValue(ctx, c.want())
	if err == nil {
		_, err = bucket.Create(ctx, fmt.Sprintf("release.%s.%d", r.Name, r.Version), encodeSigned(signed))
	}
	if errors.Is(err, jetstream.ErrKeyExists) {
		return fmt.Errorf("publish %s: %w", r, source.ErrPublished)
	}
	if err != nil {
		return fmt.Errorf("publish %s: %w", r, c.explain(err))
	}
	return nil
}

func encodeSigned(signed *release.Signed) []byte {
	text, err := json.Marshal(signed)
	if err != nil {
		panic(err) // texts only
	}
	return text
}

// keys returns the keys of the bucket of signed texts that match a pattern.
func (c *Conn) keys(ctx context.Context, pattern string) ([]string, error) {
	js, err := c.jetStream()
	if err != nil {
		return nil, err
	}
	prefix := "$KV." + c.want() + "."
	counts, err := subjects(ctx, js, "KV_"+c.want(), prefix+pattern)
	if err != nil {
		return nil, fmt.Errorf("list releases: %w", c.explain(err))
	}
	var keys []string
	for subject := range counts {
		keys = append(keys, strings.TrimPrefix(subject, prefix))
	}
	slices.Sort(keys)
	return keys, nil
}

// Names returns the names under which releases were published, sorted.
func (c *Conn) Names(ctx context.Context) ([]string, error) {
	keys, err := c.keys(ctx, "release.*.*")
	for i, key := range keys {
		keys[i] = strings.Split(key, ".")[1]
	}
	slices.Sort(keys)
	return slices.Compact(keys), err
}

// Versions returns the published versions of a name, oldest first.
func (c *Conn) Versions(ctx context.Context, name string) ([]int64, error) {
	keys, err := c.keys(ctx, "release."+name+".*")
	var versions []int64
	for _, key := range keys {
		if version, err := strconv.ParseInt(strings.TrimPrefix(key, "release."+name+"."), 10, 64); err == nil {
			versions = append(versions, version)
		}
	}
	slices.Sort(versions)
	return versions, err
}

// Last returns the newest release of a name, or nil without a release.
func (c *Conn) Last(ctx context.Context, name string) (*release.Signed, error) {
	versions, err := c.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, version := range slices.Backward(versions) {
		if signed, err := c.Release(ctx, name, version); err != nil || signed != nil { // else its key was deleted
			return signed, err
		}
	}
	return nil, nil
}

// Rollout returns the rollout of a name and its revision; nil and 0 without
// a rollout.
func (c *Conn) Rollout(ctx context.Context, name string) (*release.Signed, uint64, error) {
	js, err := c.jetStream()
	if err != nil {
		return nil, 0, err
	}
	bucket, err := js.KeyValue(ctx, c.want())
	if err != nil {
		return nil, 0, fmt.Errorf("open bucket %s: %w", c.want(), c.explain(err))
	}
	entry, err := bucket.Get(ctx, "rollout."+name)
	if errors.Is(err, jetstream.ErrKeyNotFound) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, fmt.Errorf("read rollout %s: %w", name, c.explain(err))
	}
	var signed release.Signed
	if err := json.Unmarshal(entry.Value(), &signed); err != nil {
		return nil, 0, fmt.Errorf("read rollout %s: %w", name, err)
	}
	return &signed, entry.Revision(), nil
}

// ErrRevision is returned when a rollout has changed since it was read.
var ErrRevision = errors.New("another command has changed the rollout: see settle-fleet rollout status")

// PutRollout writes a rollout, if the last one has still the given revision. It
// returns the new revision.
func (c *Conn) PutRollout(ctx context.Context, name string, signed *release.Signed, revision uint64) (uint64, error) {
	js, err := c.jetStream()
	if err != nil {
		return 0, err
	}
	bucket, err := js.KeyValue(ctx, c.want())
	if err != nil {
		return 0, fmt.Errorf("open bucket %s: %w", c.want(), c.explain(err))
	}
	next, err := bucket.Update(ctx, "rollout."+name, encodeSigned(signed), revision)
	var api *jetstream.APIError
	if errors.As(err, &api) && (api.ErrorCode == 10071 || api.ErrorCode == 10164) {
		return 0, ErrRevision
	}
	if err != nil {
		return 0, fmt.Errorf("write rollout %s: %w", name, c.explain(err))
	}
	return next, nil
}

func (c *Conn) controllerSubject(name string) string {
	return "settle." + c.Fleet + ".controller." + name
}

// Control answers Controlled for a release name until the connection ends.
func (c *Conn) Control(name string) error {
	_, err := c.nc.Subscribe(c.controllerSubject(name), func(m *nats.Msg) {
		_ = m.Respond(nil) // the request has a time limit
	})
	return err
}

// Controlled reports whether a controller of the rollout of a name is connected. The server knows:
// a controller that was killed cannot say so itself.
func (c *Conn) Controlled(name string) bool {
	_, err := c.nc.Request(c.controllerSubject(name), nil, connectLimit)
	return !errors.Is(err, nats.ErrNoResponders)
}

// Retire removes the status of a machine. Its reports stay until they expire.
func (c *Conn) Retire(ctx context.Context, machine string) error {
	js, err := c.jetStream()
	if err != nil {
		return err
	}
	stream, err := js.Stream(ctx, "KV_"+c.status())
	if err == nil {
		err = stream.Purge(ctx, jetstream.WithPurgeSubject(c.StatusSubject(machine)))
	}
	if err != nil {
		return fmt.Errorf("remove the status of %s: %w", machine, c.explain(err))
	}
	return nil
}

// stored returns a message of a consumer, nil for one that was deleted.
func stored(msg jetstream.Msg) *Message {
	meta, err := msg.Metadata()
	if err != nil || msg.Headers().Get("KV-Operation") != "" {
		return nil
	}
	return &Message{Subject: msg.Subject(), Sequence: meta.Sequence.Stream, Time: meta.Timestamp, Header: msg.Headers(), Data: msg.Data()}
}

// Forged reports whether a stored message is an answer of the server that was
// aimed at a foreign subject: such an answer has a header of the server's.
func (m *Message) Forged() bool { return len(nats.Header(m.Header).Values(nats.JSSubject)) > 0 }

// Follow calls each for every report from a time on, also for those that come,
// until the context ends.
func (c *Conn) Follow(ctx context.Context, name, machine string, since time.Time, each func(*Message) error) error {
	js, err := c.jetStream()
	if err != nil {
		return err
	}
	consumer, err := js.OrderedConsumer(ctx, c.runs(), jetstream.OrderedConsumerConfig{FilterSubjects: []string{c.RunSubject(name, machine)}, DeliverPolicy: jetstream.DeliverByStartTimePolicy, OptStartTime: &since})
	if err != nil {
		return fmt.Errorf("follow stream %s: %w", c.runs(), c.explain(err))
	}
	messages, err := consumer.Messages(c.pullLimit())
	if err != nil {
		return fmt.Errorf("follow stream %s: %w", c.runs(), err)
	}
	stop := context.AfterFunc(ctx, messages.Stop)
	defer stop()
	for {
		msg, err := messages.Next()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("follow stream %s: %w", c.runs(), err)
		}
		if m := stored(msg); m != nil {
			if err := each(m); err != nil {
				return err
			}
		}
	}
}
