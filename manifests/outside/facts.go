package outside

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// Facts are the known facts of the machine.
type Facts struct {
	Host  func() (map[string]any, error) // may be nil
	Given value.Map                      // from outside, over those of the machine
	Own   value.Map                      // from outside, for the facts that the manifest declares
	Asked bool                           // Gather was called
	All   value.Map                      // once gathered
	err   error
}

// FactNames are the facts that every machine has.
var FactNames = value.Facts

// numberFacts are the names of facts whose values are numbers.
var numberFacts = []string{"major", "cpus", "memory_mb", "mtu"}

// Gather asks the machine for its facts, once, and lays the given ones over them.
func (f *Facts) Gather() error {
	if f.Asked {
		return f.err
	}
	f.Asked = true
	if f.Host != nil {
		host, err := f.Host()
		if err != nil {
			f.err = err
			return err
		}
		f.All, _ = value.FromNative(host).(value.Map)
	}
	if version, ok := f.Given.At("version"); ok { // the machine's own major version would contradict it
		f.All = slices.DeleteFunc(f.All, func(e value.Entry) bool { return e.Key == "major" })
		text, _ := value.Text(version)
		first, _, _ := strings.Cut(text, ".")
		if major, err := strconv.Atoi(first); err == nil {
			f.All = f.All.With([]string{"major"}, major)
		}
	}
	f.All = f.All.Merge(f.Given)
	return nil
}

// GivenText is the text of --fact for a fact that the manifest declares. It replaces the output or the file.
type GivenText string

// ReadFacts returns the facts that are given from outside. own has the values of the facts that the manifest declares. A
// CCM manifest may be given facts of any name.
func ReadFacts(in Inputs, ccm bool, declared []string, sink *entry.Sink) (given, own value.Map) {
	given = value.Map{}
	isKnown := func(name string, pos model.Pos) bool {
		isOfAnother := !slices.Contains(FactNames, name) && in.Elsewhere != nil && in.Elsewhere("host."+name)
		return ccm || !isOfAnother && checkFact(name, declared, pos, sink)
	}
	for _, file := range in.FactFiles {
		f, _ := Parse(file, sink)
		var read value.Map
		for key, n := range f.Pairs() {
			if slices.Contains(declared, key.Value) || !ccm && strings.Contains(key.Value, "#") {
				own = own.With([]string{key.Value}, Written(f.File, n))
				continue
			}
			if !isKnown(key.Value, f.Pos(key)) {
				continue
			}
			if v, ok := ReadData(f.File, n, sink); ok {
				if number, is := v.(int); is && !ccm && !slices.Contains(numberFacts, key.Value) {
					v = strconv.Itoa(number) // version: 12 is a text, as on a machine
				}
				read = append(read, value.Entry{Key: key.Value, Value: v})
			}
		}
		given = given.Merge(read)
	}
	for _, g := range in.Facts {
		path := strings.Split(g.Key, ".")
		pos := model.Pos{File: "--fact"}
		var v any = g.Text
		isOfInstance := !ccm && strings.Contains(g.Key, "#") // its name may have dots
		if isOfInstance {
			path = []string{g.Key}
		}
		if isOfInstance || slices.Contains(declared, path[0]) {
			if len(path) == 1 {
				v = GivenText(g.Text)
			}
			own = own.With(path, v)
			continue
		}
		if !isKnown(path[0], pos) {
			continue
		}
		if slices.Contains(numberFacts, path[len(path)-1]) {
			number, err := strconv.Atoi(g.Text)
			if err != nil {
				sink.Refuse(model.Problem{Pos: pos, Advice: model.Advice{Message: fmt.Sprintf("%s: want a number, got %q", g.Key, g.Text)}})
				continue
			}
			v = number
		}
		given = given.With(path, v)
	}
	return given, own
}

// checkFact refuses the name of a given fact that does not exist.
func checkFact(name string, declared []string, pos model.Pos, sink *entry.Sink) bool {
	if slices.Contains(FactNames, name) {
		return true
	}
	suggestion := "what is no fact of the machine is a variable: --var"
	if meant := spelling.Suggest(name, slices.Concat(FactNames, declared)); meant != "" {
		suggestion = entry.DidYouMean(meant)
	}
	sink.Refuse(model.Problem{Pos: pos, Advice: model.Advice{Message: fmt.Sprintf("no fact is called %q", name), Suggestion: suggestion}})
	return false
}
