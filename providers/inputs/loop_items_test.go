package inputs

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/fileset"
)

func TestLoopItemInAnotherCheckout(t *testing.T) {
	for _, c := range []struct{ name, output, want string }{
		{"inside", "out/a.o", "/b/two/out/a.o"},
		{"inside, but written as absolute", "/a/one/out/a.o", "/b/two/out/a.o"},
		{"beside", "../build/a.o", "/b/build/a.o"},
		{"absolute", "/a/one-more/a.o", "/a/one-more/a.o"},
		{"pattern", "*.o", "/b/two/*.o"},
		{"secret", "out/hunter22.o", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			first := &Memory{Dir: "/a/one", Secrets: func() []string { return []string{"hunter22"} }}
			outputs := fileset.Set{Include: []fileset.Pattern{fileset.Parse(first.Dir, c.output)}}
			first.SaveLoopItem("exec#a", "loop", "a.c", &fileset.Command{Dir: first.Dir, Outputs: outputs, Items: []string{c.output}})
			text := first.Encode(map[string]bool{"exec#a": true})
			if strings.Contains(string(text), "hunter22") {
				t.Errorf("the state has the secret: %q", text)
			}
			item := (&Memory{Dir: "/b/two", Load: func() []byte { return text }}).ReadLoopItem("exec#a")
			got := ""
			for _, p := range item.Outputs.Include {
				got += p.String()
			}
			if item.Loop != "loop" || got != c.want {
				t.Errorf("got %q in the loop %q, want %q", got, item.Loop, c.want)
			}
		})
	}
}
