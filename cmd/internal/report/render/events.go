package render

import (
	"bytes"
	"encoding/json"
	"time"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// reportHead is a report without its resources, which were sent one by one.
type reportHead struct {
	model.Report
	Resources *struct{} `json:"resources,omitempty"` // hides the field of the report
}

// Line returns an event as one line of JSON, with the line end.
func Line(e runinfo.Event) []byte {
	var value any = e
	switch {
	case e.Resource != nil:
		resource := resourceWithoutNulls(*e.Resource)
		e.Resource = &resource
		value = e
	case e.Report != nil:
		head := reportHead{Report: withoutNulls(*e.Report)}
		e.Report = nil
		value = struct {
			runinfo.Event
			Report reportHead `json:"report"`
		}{e, head}
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(value); err != nil {
		panic(err) // only a mistake in the declaration of our own types can fail
	}
	return b.Bytes()
}

// Events returns finished reports as the events of their runs, as far as they are
// still known: the times of resources and their lines of output are not.
func Events(reports []model.Report, _ Options) []byte {
	var b bytes.Buffer
	seq := 0
	send := func(e runinfo.Event, at time.Time) {
		seq++
		e.Seq, e.Time = seq, at.UTC()
		b.Write(Line(e))
	}
	for i := range reports {
		r := &reports[i]
		end := r.Started.Add(time.Duration(r.DurationMS) * time.Millisecond)
		if i == 0 {
			send(runinfo.Event{Type: runinfo.EventVersion, Schema: runinfo.EventsSchema, Version: r.Version}, r.Started)
		}
		send(runinfo.Event{Type: runinfo.EventRunStarted, Run: r.Run, Mode: r.Mode, Manifest: r.Manifest, Name: r.Name}, r.Started)
		for n := range r.Resources {
			send(runinfo.Event{Type: runinfo.EventResourceFinished, Run: r.Run, Resource: &r.Resources[n]}, end)
		}
		send(runinfo.Event{Type: runinfo.EventRunFinished, Run: r.Run, Report: r}, end)
	}
	return b.Bytes()
}
