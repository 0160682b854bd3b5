package model

// Readings are the monitoring data that a resource's Check reports for unattended runs.
type Readings struct {
	Unmet  []string           // differences that acting does not repair; see CheckUnmet
	Gauges map[string]float64 // metric values, by name
}
