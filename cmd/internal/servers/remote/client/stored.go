package client

import (
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// DecodeReport parses a JSON report printed by a host. It returns nil if text is not a report, is too large, or cannot be
// encoded again.
func DecodeReport(text []byte) *model.Report {
	var report model.Report
	if !Decode(text, &report) || report.Schema != model.ReportSchema {
		return nil
	}
	return &report
}

// Decode parses JSON printed by a host. It reports whether the JSON is valid, within the size limit, and can be encoded
// again.
func Decode[T any](text []byte, into *T) bool {
	if len(text)+itemSize*countItems(text) > maxReport || json.Unmarshal(text, into) != nil {
		return false
	}
	_, err := json.Marshal(into) // time.Time parses zone offsets that it cannot marshal
	return err == nil
}
