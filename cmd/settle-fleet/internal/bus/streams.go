package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// clusterReplicas is the default number of stream replicas on a NATS cluster. Three survive the loss of one server.
const clusterReplicas = 3

// errNotClustered is the JetStream error code for requesting replicas from a standalone server.
const errNotClustered = 10074

// store is one of the streams of a fleet.
type store struct {
	stream string
	create func(replicas int) error
}

func (c *Conn) stores(ctx context.Context, js jetstream.JetStream) []store {
	return []store{
		{"KV_" + c.want(), func(replicas int) error {
			_, err := js.CreateKeyValue(ctx, jetstream.KeyValueConfig{
				Bucket: c.want(), History: 1, Replicas: replicas, Description: "signed releases and rollouts",
				RePublish: &jetstream.RePublish{Source: "$KV." + c.want() + ".>", Destination: "settle." + c.Fleet + ".want.>"},
			})
			return err
		}},
		{"KV_" + c.status(), func(replicas int) error {
			_, err := js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: c.status(), History: 1, Replicas: replicas, Description: "where each machine stands"})
			return err
		}},
		{"OBJ_" + c.bundles(), func(replicas int) error {
			_, err := js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: c.bundles(), Replicas: replicas, Description: "bundles by digest"})
			return err
		}},
		{c.runs(), func(replicas int) error {
			_, err := js.CreateStream(ctx, jetstream.StreamConfig{
				Name: c.runs(), Subjects: []string{"settle." + c.Fleet + ".runs.>"}, Description: "reports of machines",
				MaxMsgsPerSubject: maxReports, MaxAge: MaxAge, Duplicates: duplicates, AllowDirect: true, Replicas: replicas,
			})
			return err
		}},
	}
}

// Clustered reports whether the server belongs to a cluster.
func (c *Conn) Clustered() bool { return c.nc.ConnectedClusterName() != "" }

// Init creates the fleet's missing streams, and returns the lowest replica count of any stream. Existing streams are
// unchanged, except that a nonzero replicas sets their replica count.
func (c *Conn) Init(ctx context.Context, replicas int) (fewest int, err error) {
	js, err := c.jetStream()
	if err != nil {
		return 0, err
	}
	var missing []store
	for _, s := range c.stores(ctx, js) {
		copies, err := setReplicas(ctx, js, s.stream, replicas)
		switch {
		case errors.Is(err, jetstream.ErrStreamNotFound):
			missing = append(missing, s)
		case err != nil:
			return 0, fmt.Errorf("prepare stream %s: %w", s.stream, c.explain(err))
		case fewest == 0 || copies < fewest:
			fewest = copies
		}
	}
	if fewest == 0 {
		fewest = replicas
	}
	for _, s := range missing {
		if fewest, err = c.create(s, fewest); err != nil {
			return 0, fmt.Errorf("create stream %s: %w", s.stream, err)
		}
	}
	return fewest, nil
}

// create creates a stream and returns its replica count. If replicas is 0, it uses clusterReplicas on a cluster and 1
// otherwise.
func (c *Conn) create(s store, replicas int) (int, error) {
	if replicas == 0 && c.Clustered() {
		err := s.create(clusterReplicas)
		api, refused := errors.AsType[*jetstream.APIError](err)
		switch {
		case !refused:
			return clusterReplicas, c.explain(err)
		case api.ErrorCode != errNotClustered: // a standalone leaf node also reports a cluster name
			return 0, fmt.Errorf("%s: a new fleet on a cluster gets %d copies: start all servers, or give --replicas", api.Description, clusterReplicas)
		}
	}
	replicas = max(replicas, 1)
	return replicas, c.explain(s.create(replicas))
}

// setReplicas sets a stream's replica count unless replicas is 0, and returns the resulting count.
func setReplicas(ctx context.Context, js jetstream.JetStream, name string, replicas int) (int, error) {
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return 0, err
	}
	if cluster := stream.CachedInfo().Cluster; cluster != nil && cluster.Name != "" && cluster.Leader == "" { // without a leader, a replica responds but accepts no writes
		return 0, jetstream.ErrNoStreamResponse
	}
	config := stream.CachedInfo().Config
	if replicas != 0 && replicas != config.Replicas {
		config.Replicas = replicas
		_, err = js.UpdateStream(ctx, config)
	}
	return config.Replicas, err
}

// subjects returns the message count of each subject in a stream that matches pattern.
func subjects(ctx context.Context, js jetstream.JetStream, name, pattern string) (map[string]uint64, error) {
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return nil, err
	}
	info, err := stream.Info(ctx, jetstream.WithSubjectFilter(pattern))
	if err != nil {
		return nil, err
	}
	return info.State.Subjects, nil
}
