package escape

import "testing"

func TestAppendLineEscapesEveryByteAtEveryPlace(t *testing.T) {
	for c := range 256 {
		for at := range 19 {
			line := []byte(" ~ a plain line ~ ~")
			line[at] = byte(c)
			if got, want := string(AppendLine(nil, line)), Line(string(line)); got != want {
				t.Errorf("%q: got %q, want %q", line, got, want)
			}
		}
	}
}
