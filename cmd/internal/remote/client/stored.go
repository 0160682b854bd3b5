package client

import (
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// DecodeReport returns the report that a host has printed as JSON. It returns nil for any other text,
// and for a report that is too large, or that could not be printed again.
func DecodeReport(text []byte) *model.Report {
	if len(text)+itemSize*countItems(text) > maxReport {
		return nil
	}
	var report model.Report
	if err := json.Unmarshal(text, &report); err != nil || report.Schema != model.ReportSchema {
		return nil
	}
	if _, err := json.Marshal(&report); err != nil { // more time zones can be read than written
		return nil
	}
	return &report
}
