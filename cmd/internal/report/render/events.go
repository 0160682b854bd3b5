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
	Resources *struct{} `json:"resources,omitempty"` // shadows Report.Resources
}

// Line encodes an event as one line of JSON, including the newline.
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
		panic(err) // only a bug in our own types can cause this
	}
	return b.Bytes()
}

// Events converts finished reports into a JSON Lines event stream. It lacks the real timestamps and the output lines of
// resources, which reports do not store.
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
