package model

// Readings are what a check has found for those who watch unattended runs.
type Readings struct {
	Alerts []string           // the notes that --quiet prints too
	Gauges map[string]float64 // values for the metrics, by name
}
