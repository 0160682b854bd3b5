package bus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

const (
	chunkSize     = 128 << 10
	slowestUplink = 16 << 10 // bytes per second
)

// putBundle uploads a bundle unless the server already has it. Uploading it again would purge chunks that machines are
// fetching.
func (c *Conn) putBundle(ctx context.Context, js jetstream.JetStream, r *release.Release, packed []byte) error {
	objects, err := js.ObjectStore(ctx, c.bundles())
	whole := false
	if err == nil {
		whole, err = c.hasBundle(ctx, js, objects, r)
	}
	switch {
	case err != nil:
		return fmt.Errorf("upload bundle: %w", c.explain(err))
	case whole:
		return nil
	case packed == nil:
		return fmt.Errorf("publish %s: the server no longer has the bundle %s: publish the directory again", r, r.Digest)
	}
	// Without a deadline the library queues all chunks at once and gives each of them 5 s.
	ctx, stop := context.WithTimeout(ctx, time.Minute+time.Duration(len(packed)/slowestUplink)*time.Second)
	defer stop()
	options := &jetstream.ObjectMetaOptions{ChunkSize: uint32(min(chunkSize, c.MaxPayload()/2))}
	if _, err := objects.Put(ctx, jetstream.ObjectMeta{Name: r.Hex(), Description: r.String(), Opts: options}, bytes.NewReader(packed)); err != nil {
		return fmt.Errorf("upload bundle: %w", c.explain(err))
	}
	return nil
}

// hasBundle reports whether the server has every chunk of a bundle.
func (c *Conn) hasBundle(ctx context.Context, js jetstream.JetStream, objects jetstream.ObjectStore, r *release.Release) (bool, error) {
	info, err := objects.GetInfo(ctx, r.Hex())
	if errors.Is(err, jetstream.ErrObjectNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	sum, err := jetstream.DecodeObjectDigest(info.Digest)
	if intact := err == nil && fmt.Sprintf("%x", sum) == r.Hex(); !intact {
		return false, nil
	}
	chunks := "$O." + c.bundles() + ".C." + info.NUID
	counts, err := subjects(ctx, js, "OBJ_"+c.bundles(), chunks)
	return counts[chunks] == uint64(info.Chunks), err
}
