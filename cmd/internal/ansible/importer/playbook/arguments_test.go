package playbook

import (
	"strings"
	"testing"
)

func TestArgumentsInOneString(t *testing.T) {
	for _, c := range []struct{ module, text, pairs, free string }{
		{"file", "path=/a  mode=0644", "path:/a,mode:0644", ""},
		{"copy", `content="a b\n" dest='/c d'`, "content:a b\n,dest:/c d", ""},
		{"file", "path={{ a | default('b c') }}/d state=touch", "path:{{ a | default('b c') }}/d,state:touch", ""},
		{"lineinfile", `line=a=b regexp=^\s+`, `line:a=b,regexp:^\s+`, ""},
		{"file", "{{ arguments }}", "", "{{ arguments }}"},
		{"command", "make CC=gcc chdir=/src all", "chdir:/src", "make CC=gcc all"},
		{"shell", `echo "creates=a" creates=/b`, "creates:/b", `echo "creates=a"`},
		{"shell", "a\nb", "", "a\nb"},
	} {
		pairs, free := parseArguments(c.module, c.text)
		var texts []string
		for _, p := range pairs {
			texts = append(texts, p.Key+":"+p.Value.Value)
		}
		if got := strings.Join(texts, ","); got != c.pairs || free != c.free {
			t.Errorf("%s: %s: got %q and %q, want %q and %q", c.module, c.text, got, free, c.pairs, c.free)
		}
	}
}
