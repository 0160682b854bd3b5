package parse

import (
	"math"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// FuzzCount checks that no text hides a value or an anchor from the counter, and that it
// takes no text for a value.
func FuzzCount(f *testing.F) {
	for _, seed := range []string{
		"a: |\n  1,2: [\n\n  - \"\nb: [c, d]\n", "- a: >-2 # c\n     'x\n    y, z\n  b: [c]\n", "a: |\nb: [c]\n", "a: |\n   \n  # c\nb: c\n",
		"- - |1\n   a: b\n  - [c]\n", "|\n a: b\n", "? |\n a: b\n: - c\n", "a:\n  |\n b: c\nd: e\n", "&x a: !!str |\n b: c\nd: *x\n",
		"a: \"b\n c: |\n  \\\", \\\\\"\nd: [e]\n", "- 'a''\\'\n- [b]\n", "- a\n  \"b, c\n- [d]\n", "a: b#c, d # e: f\ng: h", "[a\n - |\n , b]",
		`{"a":"b",c,d: [e: f, {}, [], g:h,],}`, "[a, #b,\n c]", "- a\u0085- |\u2028  b: c\r- [d]", "[? ],'a','b']", "[? a, ? b: c]",
		"%YAML 1.1\n---\n- &a-b [!t,x c]\n...\n", "a:\n- b\n-\n- c: d\n  e:\n", "[a: b]: |\n '\nc: [d]\n",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if _, problem := newText([]byte(text)); problem != nil || wideEncoding([]byte(text)) != "" || strings.Contains(text, byteOrderMark) {
			t.Skip()
		}
		documents, err := decodeDocuments(strings.NewReader(text))
		got, _ := count(text, math.MaxInt)
		if err != nil || len(documents) != 1 {
			return
		}
		want := countTree(documents[0].Content[0])
		isExact := !strings.Contains(text, "?") && !strings.Contains(text, "---")
		if got.values < want.values || got.anchors < want.anchors || isExact && (got.values != want.values || got.anchors != want.anchors) {
			t.Errorf("%q: counted %+v, the library built %+v", text, got, want)
		}
	})
}

func countTree(n *yaml.Node) amounts {
	sum := amounts{values: len(n.Content), anchors: min(1, len(n.Anchor))}
	for _, child := range n.Content {
		below := countTree(child)
		sum.values, sum.anchors = sum.values+below.values, sum.anchors+below.anchors
	}
	return sum
}

func TestCommentsAreCountedAsTheLibraryKeepsThem(t *testing.T) {
	for text, want := range map[string]int{
		"# a\n# b\n\n# c\n":      1,
		"# a\n  # b\n# c\n":      3,
		"# a\n- b\n# c\n":        2,
		"- a # b\n    # c\n":     2,
		"- | # a\n  # b\n- ' #'": 1,

		strings.Repeat("- ", 64) + "a\n#\n": 3,
	} {
		if got, _ := count(text, math.MaxInt); got.comments != want {
			t.Errorf("%q: %d comments, want %d", text, got.comments, want)
		}
	}
}
