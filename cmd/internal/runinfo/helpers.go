package runinfo

// HelperCounts has the counters of a manifest's `provision` resources with one `site`, over all runs on one machine.
type HelperCounts struct {
	Manifest, Site string
	Host           string // "" in a local run
	IsPaused       bool

	// The counters are as in provision.Counts.
	Seconds                                         float64
	Asked, Errors, Shutdowns, Provisioned, Failures int
}
