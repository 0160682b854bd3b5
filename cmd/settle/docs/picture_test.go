//go:build linux

package docs

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"html"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/machine"
)

// A picture shows a real run of the commands in its block, in the colours that settle prints, with
// the manifest in the block before it.
func TestPicturesShowTheirBlocks(t *testing.T) {
	t.Parallel()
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
			want := drawPicture(t, runOnWebServer(t, blocks[i-1].text, blocks[i].text))
			if err := xml.Unmarshal(want, new(struct{})); err != nil {
				t.Fatalf("a browser cannot show the picture of %s: %v", name, err)
			}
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
	columnWidth     = 8.4 // of a character, in pixels
	lineHeight      = 19
	margin          = 16
	terminalColumns = 90
)

// installNginx starts nginx without a site: the machine shares its ports with the host.
const installNginx = `printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d &&
apt-get install -qy -o Acquire::Retries=3 --no-install-recommends nginx && rm /etc/nginx/sites-enabled/default && systemctl start nginx`

// runOnWebServer runs each line of a script beside a manifest, in a disposable machine with
// nginx. It returns the lines and their output, with settle's escape sequences.
func runOnWebServer(t *testing.T, manifest, script string) string {
	t.Helper()
	m := machine.Start(t)
	if out, err := exec.Command("sh", "-c", `cp "$(command -v settle)" "$0"`, m.Share).CombinedOutput(); err != nil { // TestMain has built it
		t.Fatalf("copy settle: %v: %s", err, out)
	}
	m.RequirePackages(t, "nginx")
	address := fmt.Sprintf("127.0.0.1:%d", loopback.Port(t))
	manifest = strings.ReplaceAll(manifest, "localhost:8080", address)
	m.Shell(t, installNginx+" && cp "+m.Write(t, "settle.yaml", manifest)+" /root")
	var transcript strings.Builder
	for line := range strings.Lines(script) { // without the log, which a terminal does not show
		output, _ := m.Run(t, "sh", "-c", "cd /root; export PATH=/share:$PATH LC_ALL=C.UTF-8 TERM=xterm CLICOLOR_FORCE=1; exec 2>/dev/null; "+line)
		transcript.WriteString("$ " + line + output)
	}
	return strings.ReplaceAll(transcript.String(), address, "localhost:8080")
}

// palette maps the colour codes of a terminal to the colours of a dark theme.
var palette = map[string]string{"2": "#8b949e", "31": "#ff7b72", "32": "#7ee787", "33": "#e3b341", "35": "#d2a8ff", "36": "#56d4dd"}

// paint returns a text in the colour of a code of the palette.
func paint(code, text string) string { return "\x1b[" + code + "m" + text + "\x1b[0m" }

// countColumns returns the width of a line on a terminal.
func countColumns(line string) int {
	return utf8.RuneCountInString(colourCode.ReplaceAllString(line, ""))
}

// listTerminal returns the lines of a transcript. A typed comment becomes a caption, and the
// last column of a long row goes below it, as on a terminal.
func listTerminal(text string) (lines []string) {
	for line := range strings.SplitSeq(strings.TrimRight(text, "\n"), "\n") {
		if caption, ok := strings.CutPrefix(line, "$ # "); ok {
			line, lines = paint("1;35", caption), append(lines, "")
		}
		if end := strings.LastIndex(line, "  "); countColumns(line) > terminalColumns && end > 0 {
			line, lines = "  "+line[end:], append(lines, strings.TrimRight(line[:end], " "))
		}
		for countColumns(line) > terminalColumns && !strings.Contains(line, "  ") { // a note
			end := strings.LastIndexByte(line[:terminalColumns], ' ')
			if end < 0 {
				break
			}
			row, rest := splitRow(line, end)
			line, lines = rest, append(lines, row)
		}
		lines = append(lines, line)
	}
	return lines[slices.IndexFunc(lines, func(line string) bool { return line != "" }):]
}

// splitRow splits a line at a space. A colour that is open there is closed, and opened again in
// the rest, because a tspan cannot continue in the next row.
func splitRow(line string, space int) (row, rest string) {
	const reset = "\x1b[0m"
	row, rest = line[:space], line[space+1:]
	if codes := colourCode.FindAllString(row, -1); len(codes) > 0 && codes[len(codes)-1] != reset {
		return row + reset, codes[len(codes)-1] + rest
	}
	return row, rest
}

// drawPicture returns an SVG of a terminal that shows a transcript.
func drawPicture(t *testing.T, console string) []byte {
	t.Helper()
	var pane bytes.Buffer
	lines, columns := listTerminal(console), terminalColumns
	for i, line := range lines {
		if columns = max(columns, countColumns(line)); line != "" {
			fmt.Fprintf(&pane, "<text x=\"%d\" y=\"%d\">%s</text>\n", margin, margin+(i+1)*lineHeight-5, drawLine(t, line))
		}
	}
	width, height := int(float64(columns)*columnWidth)+2*margin, len(lines)*lineHeight+2*margin
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="%[2]d" viewBox="0 0 %[1]d %[2]d" role="img">
<title>settle in a terminal</title>
<rect width="100%%" height="100%%" rx="8" fill="#0d1117"/>
<g font-family="ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="14" fill="#c9d1d9" xml:space="preserve">
%[3]s</g>
</svg>
`, width, height, &pane)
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
