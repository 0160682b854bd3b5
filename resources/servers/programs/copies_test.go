package programs

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFindInterpreter(t *testing.T) {
	for _, tt := range []struct{ name, file, content, want, wantErr string }{
		{"a shell script without #!", "a.sh", "true\n", "/bin/sh", ""},
		{"#! overrides the suffix", "a.sh", "#!/bin/bash\n", "/bin/bash", ""},
		{"the rest of the line is one argument", "a", "#! /usr/bin/env -S awk -f\n", "/usr/bin/env,-S awk -f", ""},
		{"a binary", "a", "\x7fELF\x00", "", ""},
		{"no interpreter", "a.py", "pass\n", "", "names no interpreter"},
		{"Windows line ends", "a.sh", "true\r\n", "", "CRLF"},
		{"a byte order mark", "a.sh", "\ufefftrue\n", "", "byte order mark"},
	} {
		argv, err := findInterpreter(fstest.MapFS{tt.file: {Data: []byte(tt.content)}}, tt.file)
		if strings.Join(argv, ",") != tt.want || !strings.Contains(fmt.Sprint(err), cmp.Or(tt.wantErr, "<nil>")) {
			t.Errorf("%s: got %q and the error %v", tt.name, argv, err)
		}
	}
}
