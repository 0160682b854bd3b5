package render

import "github.com/settle-cm/settle/model"

// Notes returns the warnings and notes of r that are not in o.Printed, and adds them to o.Printed. With o.Quiet, it returns only
// the alerts.
func Notes(r *model.Report, o Options) (text []byte) {
	o.Excerpts = false
	for _, w := range allWarnings(r) {
		if key := w.String(); !o.Printed[key] && (w.IsAlert || !o.Quiet) {
			o.Printed[key] = true
			text = append(text, WarningText(w, o)+"\n"...)
		}
	}
	return text
}
