package factsfile

import (
	"bytes"
	"errors"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// MaxValue is the maximum size of a fact in bytes. Lists and maps are measured as JSON.
const MaxValue = 64 << 10

const suggestRepair = "restore the file from git, or delete it, and run settle gather"

var conflictMark = model.Pattern(`(?m)^\x{FEFF}?(<{7}|={7}|>{7})(\s|$)`)

// decode parses a facts file into one section per manifest.
func decode(path string, text []byte) (map[string]Values, model.Problems) {
	if at := conflictMark().FindIndex(text); at != nil {
		pos := model.Pos{File: path, Line: 1 + bytes.Count(text[:at[0]], []byte("\n")), Column: 1}
		return nil, model.Problems{entry.Subject{}.Problem(pos, "the file has a merge conflict", "keep either side, and run settle gather")}
	}
	d := decoder{sink: entry.NewSink(path)}
	file, ok := outside.Parse(outside.File{Path: path, Bytes: text}, d.sink)
	d.file = file.File
	sections := map[string]Values{}
	if ok {
		for key, hosts := range file.Pairs() {
			sections[key.Value] = d.readSection(key, hosts)
		}
	}
	if d.sink.Count() > 0 {
		return nil, d.sink.Problems()
	}
	return sections, nil
}

type decoder struct {
	file *parse.File
	sink *entry.Sink
}

func (d decoder) readSection(section, hosts *yaml.Node) Values {
	values := Values{}
	if !d.expectMap(section, hosts, "hosts under the manifest ") {
		return values
	}
	for host, facts := range parse.Pairs(hosts) {
		if !d.expectMap(host, facts, "facts under the host ") {
			continue
		}
		for name, n := range parse.Pairs(facts) {
			fact := manifests.PeerFact{Host: host.Value, Name: name.Value}
			text, err := encodeValue(outside.PlainWithNull(n))
			if err != nil {
				d.file.Refuse(d.sink, name, fact.String()+": "+err.Error(), suggestRepair)
			}
			values.Set(fact, text)
		}
	}
	return values
}

// expectMap reports whether n is a map. Null, which remains after deleting a host's last fact by hand, is not an error.
func (d decoder) expectMap(key, n *yaml.Node, of string) bool {
	if n.Kind != yaml.MappingNode && !parse.IsNull(n) {
		d.file.Refuse(d.sink, n, "want a map of "+of+parse.Quote(key.Value)+", got "+parse.Describe(n), suggestRepair)
	}
	return n.Kind == yaml.MappingNode
}

// encodeValue returns v as JSON. It rejects null and oversized values.
func encodeValue(v any) (string, error) {
	encoded := value.JSON(v)
	text, isScalar := value.Text(v)
	if !isScalar {
		text = encoded
	}
	switch {
	case v == value.Null{}:
		return "", errors.New("the value is missing")
	case len(text) > MaxValue:
		return "", errors.New("the value is larger than 64 KiB")
	}
	return encoded, nil
}
