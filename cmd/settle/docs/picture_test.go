//go:build unix

package docs

import (
	"bytes"
	"fmt"
	"html"
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/settletest"
)

// A picture shows a real run of its console block, in the colours that settle prints.
func TestPicturesShowTheirBlocks(t *testing.T) {
	drawn := 0
	for name, text := range pages(t) {
		blocks, err := parsePage(text)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for i := range blocks {
			file, ok := blocks[i].mark("picture")
			if !ok {
				continue
			}
			drawn++
			want := drawTerminal(t, runInColour(t, blocks[:i+1]))
			got, err := os.ReadFile(file)
			if *settletest.Update && normalise(string(got)) != normalise(string(want)) {
				got, err = want, os.WriteFile(file, want, 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(normalise(string(want)), normalise(string(got))); diff != "" {
				t.Errorf("%s is not the picture of %s (run the test with -update): -want +got\n%s", file, name, diff)
			}
		}
	}
	if drawn == 0 {
		t.Error("no page has a picture")
	}
}

const (
	columnWidth = 8.4 // of a character, in pixels
	lineHeight  = 19
	margin      = 16
)

// runInColour runs the last scene of the blocks, and returns the transcript of the
// last block with settle's escape sequences.
func runInColour(t *testing.T, blocks []docBlock) string {
	t.Helper()
	first := 0
	for i := range blocks {
		if _, ok := blocks[i].mark("scene"); ok {
			first = i
		}
	}
	w, err := newDocWorld(makeRoot(t))
	if err != nil {
		t.Fatal(err)
	}
	defer w.limit()()
	w.env = []string{"TERM=xterm", "CLICOLOR_FORCE=1"}
	for i := first; i < len(blocks); i++ {
		if err := w.do(&blocks[i]); err != nil {
			t.Fatal(err)
		}
	}
	return blocks[len(blocks)-1].printed
}

// palette maps the colour codes of a terminal to the colours of a dark theme.
var palette = map[string]string{"2": "#8b949e", "31": "#ff7b72", "32": "#7ee787", "33": "#e3b341", "35": "#d2a8ff", "36": "#56d4dd"}

// drawTerminal returns an SVG of a terminal that shows the text of a console block.
func drawTerminal(t *testing.T, text string) []byte {
	t.Helper()
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	columns := 0
	for i, line := range lines {
		if strings.HasPrefix(line, "$ ") { // the comment is for the test
			lines[i], _, _ = strings.Cut(line, "   # exit")
		}
		columns = max(columns, utf8.RuneCountInString(colourCode.ReplaceAllString(lines[i], "")))
	}
	width, height := int(float64(columns)*columnWidth)+2*margin, len(lines)*lineHeight+2*margin
	var b bytes.Buffer
	fmt.Fprintf(&b, "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\" role=\"img\">\n", width, height, width, height)
	b.WriteString("<title>settle in a terminal</title>\n<rect width=\"100%\" height=\"100%\" rx=\"8\" fill=\"#0d1117\"/>\n")
	b.WriteString("<g font-family=\"ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', monospace\" font-size=\"14\" fill=\"#c9d1d9\" xml:space=\"preserve\">\n")
	for i, line := range lines {
		if line == "" {
			continue
		}
		fmt.Fprintf(&b, "<text x=\"%d\" y=\"%d\">%s</text>\n", margin, margin+(i+1)*lineHeight-5, drawLine(t, line))
	}
	b.WriteString("</g>\n</svg>\n")
	return b.Bytes()
}

// drawLine returns a line as SVG text, with a tspan for each coloured part.
func drawLine(t *testing.T, line string) string {
	t.Helper()
	line = html.EscapeString(strings.ReplaceAll(line, " ", "\u00a0")) // spaces in a row would be joined
	return colourCode.ReplaceAllStringFunc(line, func(sequence string) string {
		code := colourCode.FindStringSubmatch(sequence)[1]
		if code == "0" {
			return "</tspan>"
		}
		weight := ""
		if colour, ok := strings.CutPrefix(code, "1;"); ok {
			code, weight = colour, ` font-weight="bold"`
		}
		if palette[code] == "" {
			t.Errorf("the palette has no colour for %q", sequence)
		}
		return fmt.Sprintf("<tspan fill=%q%s>", palette[code], weight)
	})
}
