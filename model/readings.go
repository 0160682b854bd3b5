package model

// Readings are the monitoring data that a resource's Check reports for unattended runs.
type Readings struct {
	Alerts []string           // notes that are printed even with --quiet
	Once   []string           // notes and warnings that --quiet prints until an apply has reported them
	Unmet  []string           // differences that acting does not repair; see CheckUnmet
	Gauges map[string]float64 // metric values, by name
}
