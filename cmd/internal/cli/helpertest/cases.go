package helpertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/provision"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// Case is one case of a test.
type Case struct {
	name   string
	input  []byte
	expect any  // part of the answer; nil accepts every valid answer
	broken bool // the input is invalid: the helper must not configure a server for it
}

// Samples returns the cases for every helper: servers with every combination of features, and
// two broken inputs.
func Samples() []Case {
	var cases []Case
	for _, s := range contract.Samples() {
		cases = append(cases, Case{name: s.Name, input: s.Data})
	}
	half := cases[0].input[:len(cases[0].input)/2]
	return append(cases, Case{name: "broken", input: half, broken: true}, Case{name: "empty", input: []byte{}, broken: true})
}

// ReadCases reads the cases of a directory.
func ReadCases(dir string) ([]Case, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, model.WithoutPath(err)
	}
	var cases []Case
	for _, f := range files {
		name, ok := strings.CutSuffix(f.Name(), ".input.json")
		if !ok {
			continue
		}
		t := Case{name: name}
		if t.input, err = bounded.ReadFile(filepath.Join(dir, f.Name()), bounded.Data); err != nil {
			return nil, err
		}
		t.input = bytes.TrimSuffix(t.input, []byte("\n"))
		expect, err := bounded.ReadFile(filepath.Join(dir, name+".expect.json"), bounded.Data)
		if err != nil {
			return nil, fmt.Errorf("%s has no expectation: %w; {} expects any answer", f.Name(), err)
		}
		if t.expect, err = decodeJSON(expect); err != nil {
			return nil, fmt.Errorf("%s.expect.json: %w", name, err)
		}
		cases = append(cases, t)
	}
	if len(cases) == 0 {
		return nil, errors.New("no NAME.input.json is in it: settle helper input makes one")
	}
	return cases, nil
}

// decodeJSON decodes a JSON text and keeps its numbers as they are written.
func decodeJSON(text []byte) (any, error) {
	var v any
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&v); err != nil {
		return nil, errors.New("is not JSON")
	}
	return v, nil
}

// Test runs cases one after the other and records each in the report as a resource. It stops
// when ctx ends.
func (h *Helper) Test(ctx context.Context, cases []Case, r *model.Report) {
	begun := time.Now()
	for _, t := range cases {
		start := time.Now()
		o := model.ResourceReport{
			Declaration: model.Declaration{ID: "helper#" + t.name, Type: "helper", Name: t.name, Tags: []string{}},
			Status:      model.Stable, Command: h.command,
			RefreshedBy: []string{}, Guards: []model.GuardResult{}, Warnings: []model.Problem{},
		}
		said, err := h.run(ctx, &t, &o)
		if o.Reason = said; err != nil {
			o.Status, o.Reason = model.Failed, err.Error()
		}
		if ctx.Err() != nil {
			return
		}
		o.DurationMS = time.Since(start).Milliseconds()
		r.Resources = append(r.Resources, o)
	}
	r.DurationMS = time.Since(begun).Milliseconds()
	r.Summary = model.Summarize(false, r.Resources, 0)
}

// run asks for one case. It returns a description of the answer, or the mistake in it. It adds notes to o.
func (h *Helper) run(ctx context.Context, t *Case, o *model.ResourceReport) (string, error) {
	in, err := contract.ParseInput(t.input)
	if err != nil {
		in = &contract.Input{}
	}
	try, reply, err := h.Ask(ctx, in, t.input, nil)
	switch {
	case t.broken && err != nil && !errors.As(err, new(*proc.StartError)) && !errors.As(err, new(*proc.TimedOut)):
		return "fails, as it should", nil
	case err != nil:
		return "", err
	case t.broken && try.Action != contract.Defer:
		return "", fmt.Errorf("answers %s to broken input; answer defer, or exit with a code other than 0", try.Action)
	case try.Err() != nil:
		return "", try.Err()
	}
	if try.LacksCertificate {
		o.Warnings = append(o.Warnings, model.Problem{ID: o.ID, Advice: lacksCertificate, Note: true, IsAlert: true})
	}
	if t.expect != nil {
		answer, err := decodeJSON(reply)
		if err != nil {
			return "", err
		}
		if path := findDifference("$", t.expect, answer); path != "" {
			return "", errors.New(path)
		}
	}
	return strings.Join(append([]string{try.Action.String()}, listWarnings(try)...), "; "), nil
}

func listWarnings(t *provision.Trial) []string {
	var list []string
	for _, w := range t.Warnings {
		list = append(list, "warning: "+w.String())
	}
	return list
}

// findDifference describes the first difference between the expected and the actual
// answer. An object may have more keys than expected.
func findDifference(path string, want, got any) string {
	expected, isObject := want.(map[string]any)
	if !isObject {
		w, _ := json.Marshal(want) // both were read from JSON
		g, _ := json.Marshal(got)
		if string(w) != string(g) {
			return fmt.Sprintf("%s: expected %s, got %s", path, w, g)
		}
		return ""
	}
	object, ok := got.(map[string]any)
	if !ok {
		return path + ": expected an object"
	}
	for _, key := range slices.Sorted(maps.Keys(expected)) {
		value, ok := object[key]
		if !ok {
			return path + "." + key + ": is missing"
		}
		if where := findDifference(path+"."+key, expected[key], value); where != "" {
			return where
		}
	}
	return ""
}

// Notes returns a line for each different note in the results of Test, with the names of its cases.
func Notes(r *model.Report) []byte {
	names := map[string][]string{}
	for i := range r.Resources {
		for _, w := range r.Resources[i].Warnings {
			text := w.Message + " (" + w.Suggestion + ")"
			names[text] = append(names[text], escape.Text(r.Resources[i].Name))
		}
	}
	var b bytes.Buffer
	for _, text := range slices.Sorted(maps.Keys(names)) {
		fmt.Fprintf(&b, "note: %s: %s\n", strings.Join(names[text], ", "), text)
	}
	return b.Bytes()
}

// Table returns the results of Test as a table, followed by the notes and the totals.
func Table(r *model.Report) []byte {
	var b bytes.Buffer
	w := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	for i := range r.Resources {
		o := &r.Resources[i]
		verdict := "pass"
		if o.Status == model.Failed {
			verdict = "FAIL"
		}
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\n", verdict, escape.Text(o.Name), escape.Text(o.Reason)) // a bytes.Buffer takes every write
	}
	_ = w.Flush() // as above
	b.Write(Notes(r))
	fmt.Fprintf(&b, "%d passed, %d failed\n", r.Summary.Count[model.Stable], r.Summary.Count[model.Failed])
	return b.Bytes()
}
