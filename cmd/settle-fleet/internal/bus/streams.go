package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// clusterReplicas is how many copies a new fleet gets on a cluster. Three survive the loss of one server.
const clusterReplicas = 3

// errNotClustered is the code of a server that is asked for copies and runs JetStream alone.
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

// Init creates the missing streams of the fleet, and returns the fewest copies that a stream has.
// Existing streams keep all settings, except for their copies when replicas is not 0.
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

// create creates a stream and returns its copies. With 0 replicas, the kind of server decides.
func (c *Conn) create(s store, replicas int) (int, error) {
	if replicas == 0 && c.Clustered() {
		err := s.create(clusterReplicas)
		api, refused := errors.AsType[*jetstream.APIError](err)
		switch {
		case !refused:
			return clusterReplicas, c.explain(err)
		case api.ErrorCode != errNotClustered: // a leaf node has a cluster name too
			return 0, fmt.Errorf("%s: a new fleet on a cluster gets %d copies: start all servers, or give --replicas", api.Description, clusterReplicas)
		}
	}
	replicas = max(replicas, 1)
	return replicas, c.explain(s.create(replicas))
}

// setReplicas returns the copies of an existing stream, after it has set them to replicas unless that is 0.
func setReplicas(ctx context.Context, js jetstream.JetStream, name string, replicas int) (int, error) {
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return 0, err
	}
	if cluster := stream.CachedInfo().Cluster; cluster != nil && cluster.Name != "" && cluster.Leader == "" { // a copy answers, but takes no write
		return 0, jetstream.ErrNoStreamResponse
	}
	config := stream.CachedInfo().Config
	if replicas != 0 && replicas != config.Replicas {
		config.Replicas = replicas
		_, err = js.UpdateStream(ctx, config)
	}
	return config.Replicas, err
}

// subjects counts the messages of each subject of a stream that matches a pattern.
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
