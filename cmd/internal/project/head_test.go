package project

import (
	"fmt"
	"testing"

	"github.com/settle-cm/settle/manifests"
)

func describeHead(h Head) string {
	hosts := fmt.Sprint(h.Hosts)
	if h.HasBrokenHosts {
		hosts = "broken"
	}
	return fmt.Sprintf("name %q, former %q, hosts %s", h.PlainName, h.PlainFormerName, hosts)
}

func TestHead(t *testing.T) {
	const (
		keys  = "name: shop\nrenamed_from: vm\nhosts: hosts.yaml\n"
		whole = `name "shop", former "vm", hosts [site/hosts.yaml]`
		empty = `name "", former "", hosts []`
	)
	utf16 := []byte{0xff, 0xfe}
	for _, c := range []byte(keys) {
		utf16 = append(utf16, c, 0)
	}
	for _, c := range []struct {
		name, text string
		isBroken   bool // then ReadHead finds nothing
		want       string
	}{
		{"YAML", keys, false, whole},
		{"JSON", `{"name": "shop", "renamed_from": "vm", "hosts": {"file": "hosts.yaml"}}`, false, whole},
		{"UTF-16", string(utf16), false, whole},
		{"an alias", "x-name: &n shop\nname: *n\nrenamed_from: vm\nhosts: [hosts.yaml]\n", false, whole},
		{"no text", "", false, empty},
		{"a CCM manifest has no head", keys + "ccm: {}\n", false, empty},
		{"a name with an expression depends on the host", "name: shop-${var.stage}\nrenamed_from: ${var.old}\n", false, empty},
		{"a wrong name", "name: [shop]\nrenamed_from: \"two\\nlines\"\n", false, empty},
		{"a syntax error under another key", keys + "resources: [\n", true, whole},
		{"an alias of itself", keys + "resources: &a [*a]\n", true, whole},
		{"a syntax error under name", "name: [\nrenamed_from: vm\n", true, `name "", former "vm", hosts []`},
		{"a syntax error under hosts", "hosts: [\nname: shop\n", true, `name "shop", former "", hosts broken`},
	} {
		t.Run(c.name, func(t *testing.T) {
			src := manifests.Source{Path: "site/settle.yaml", Bytes: []byte(c.text)}
			if got := describeHead(RecoverHead(src)); got != c.want {
				t.Errorf("RecoverHead: got %s, want %s", got, c.want)
			}
			want := c.want
			if c.isBroken {
				want = empty
			}
			if got := describeHead(ReadHead(src)); got != want {
				t.Errorf("ReadHead: got %s, want %s", got, want)
			}
			if c.want == whole && (!MayHaveHosts(src) || !mayHaveFormerName(src)) {
				t.Error("the text would not reach the parser")
			}
		})
	}
}

func TestEqualManifestsInTwoDirectoriesHaveTheirOwnHosts(t *testing.T) {
	for _, dir := range []string{"a", "b"} {
		head := ReadHead(manifests.Source{Path: dir + "/settle.yaml", Bytes: []byte("hosts: hosts.yaml")})
		if head.Hosts[0] != dir+"/hosts.yaml" {
			t.Errorf("%s: got %s", dir, head.Hosts)
		}
	}
}
