package client

import (
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// DecodeReport returns the report that a host has printed as JSON. It returns nil for any other text,
// and for a report that is too large, or that could not be printed again.
func DecodeReport(text []byte) *model.Report {
	var report model.Report
	if !Decode(text, &report) || report.Schema != model.ReportSchema {
		return nil
	}
	return &report
}

// Decode reads the JSON that a host has printed, and reports whether it is valid, within the limit, and can be printed again.
func Decode[T any](text []byte, into *T) bool {
	if len(text)+itemSize*countItems(text) > maxReport || json.Unmarshal(text, into) != nil {
		return false
	}
	_, err := json.Marshal(into) // more time zones can be read than written
	return err == nil
}
