package factsfile

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model/value"
)

func TestValuesComeBackAsTheyWere(t *testing.T) {
	values := Values{}
	for _, text := range []string{"", "12", "1.10", "yes", "null", "<<", "a\n=======\nb\r\n", "\x1b[2J\x7f\u0085\u2028\ufeff😀", "{{ x }} ${var.x}", "$ANSIBLE_VAULT;1.1;AES256"} {
		values.Set(manifests.PeerFact{Host: "10.0.0.1", Name: "f" + text}, value.JSON(value.Map{{Key: text, Value: []any{text, 7, true, value.Null{}}}}))
	}
	f := &File{Path: "f.yaml", section: "shop", sections: map[string]Values{}}
	text, err := f.Encode(values)
	if err != nil {
		t.Fatal(err)
	}
	for _, saved := range []string{string(text), "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")} {
		if got, problems := decode(f.Path, []byte(saved)); !reflect.DeepEqual(got["shop"], values) {
			t.Errorf("%s\ngives %v, %v", saved, got, problems)
		}
	}
}

func TestWrongFiles(t *testing.T) {
	for text, want := range map[string]string{
		"shop:\r\n=======\r\n":             "f.yaml:2:1: the file has a merge conflict",
		"- web1":                           "f.yaml:1:1: a file of values is a map",
		"shop: [web1]":                     "f.yaml:1:7: want a map of hosts",
		"shop: {web1: 10.0.0.1}":           "f.yaml:1:14: want a map of facts",
		"shop: {web1: {ipv4: }}":           "f.yaml:1:15: ipv4 of web1: the value is missing",
		"shop: {web1: {a: 1, a: 2}}":       "f.yaml:1:21: ",
		"shop: {web1: {a: " + large + "}}": "larger than 64 KiB",
	} {
		if _, problems := decode("f.yaml", []byte(text)); len(problems) != 1 || !strings.Contains(problems[0].String(), want) {
			t.Errorf("%.40q gives %v, want %s", text, problems, want)
		}
	}
}

var large = `"` + strings.Repeat("x", MaxValue+1) + `"`

func TestWhatReplacesAValue(t *testing.T) {
	fact := manifests.PeerFact{Host: "web1", Name: "key"}
	for name, c := range map[string]struct {
		former, want string
		offer        declaredfacts.Offer
		fails        bool
	}{
		"a new value":             {former: `"a"`, offer: declaredfacts.Offer{JSON: `"b"`}, want: `"b"`},
		"a first default":         {offer: declaredfacts.Offer{JSON: `"none"`, IsDefault: true}, want: `"none"`},
		"the same default":        {former: `"none"`, offer: declaredfacts.Offer{JSON: `"none"`, IsDefault: true}, want: `"none"`},
		"a default after a value": {former: `"a"`, offer: declaredfacts.Offer{JSON: `"none"`, IsDefault: true}, want: `"a"`, fails: true},
		"an empty file":           {former: `"a"`, offer: declaredfacts.Offer{JSON: `""`}, want: `"a"`, fails: true},
		"a failed command":        {former: `"a"`, offer: declaredfacts.Offer{Problem: "exit 1"}, want: `"a"`, fails: true},
		"too large":               {former: `"a"`, offer: declaredfacts.Offer{JSON: large}, want: `"a"`, fails: true},
		"no JSON":                 {former: `"a"`, offer: declaredfacts.Offer{JSON: "a: b"}, want: `"a"`, fails: true},
	} {
		former := Values{}
		if c.former != "" {
			former.Set(fact, c.former)
		}
		s := NewSurvey(former, []string{"web1", "db1"})
		s.SetReads("db1", declaredfacts.Gathering{Reads: []manifests.PeerFact{fact}})
		s.Take(fact, c.offer)
		values := s.Conclude(true)
		if failures := s.ListFailures(values); values.Get(fact) != c.want || (len(failures) > 0) != c.fails {
			t.Errorf("%s: got %v with the failures %v", name, values, failures)
		}
	}
}

func TestAnUnreadValueGoesOnlyWhenAllHostsHaveAnswered(t *testing.T) {
	s := NewSurvey(Values{"web1": {"key": "1"}, "left": {"key": "2"}}, []string{"web1"})
	if got := s.Conclude(false); !reflect.DeepEqual(got, Values{"web1": {"key": "1"}}) {
		t.Errorf("without an answer: %v", got)
	}
	if got := s.Conclude(true); len(got) > 0 {
		t.Errorf("with all answers: %v", got)
	}
}

func TestEachInventoryHasItsOwnFile(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("prod", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"hosts.yaml", "hosts.staging", "prod/hosts", "ansible.cfg"} {
		if err := os.WriteFile(name, []byte("[defaults]\ninventory = prod/hosts\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for sources, want := range map[string]string{
		"./hosts.yaml": "hosts.facts.yaml", "hosts.staging": "hosts.staging.facts.yaml", "prod/": "prod.facts.yaml",
		"ansible.cfg": "prod/hosts.facts.yaml", "hosts.yaml prod/hosts": "hosts+prod-hosts.facts.yaml", "-": "", "": "",
	} {
		if got := filepath.ToSlash(Locate(strings.Fields(sources))); got != want {
			t.Errorf("%s: got %q, want %q", sources, got, want)
		}
	}
}
