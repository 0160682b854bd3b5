//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// settingProgram implements a minimal resource type as a script: its get action reads one file.
const settingProgram = `case $1 in
get) read -r value <"$SETTLE_PROP_file" && printf 'ensure=present\nvalue=%s\n' "$value" ;;
*) exit 1 ;;
esac
`

// convergedPrograms benchmarks a no-op apply of n resources whose type is implemented by a script. The baseline runs the
// script n times and discards the output.
func convergedPrograms(l *lab, n int) ([]program, error) {
	const tool, name = "settle", "programs"
	file, err := l.write(tool, name, n, "value", "on\n")
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(filepath.Dir(file), "types", "setting")
	script := filepath.Join(dir, "setting.sh")
	definition := fmt.Sprintf("vars:\n  value: {type: string}\n  file: {default: %q, compare: false}\nprogram: setting.sh\n", file)
	err = errors.Join(os.MkdirAll(dir, 0o700),
		os.WriteFile(filepath.Join(dir, "type.yaml"), []byte(definition), 0o600), os.WriteFile(script, []byte(settingProgram), 0o600))
	if err != nil {
		return nil, err
	}
	var text strings.Builder
	text.WriteString("resources:\n- setting:\n")
	for i := range n {
		fmt.Fprintf(&text, "  - r%d: {value: \"on\"}\n", i)
	}
	manifest, err := l.write(tool, name, n, "settle.yaml", text.String())
	return []program{
		{name: inGo, argv: []string{"/usr/bin/env", "SETTLE_PROP_file=" + file, l.self, loopWord, "exchange", strconv.Itoa(n), "/bin/sh", script, "get"}},
		l.reapply(manifest, n),
	}, err
}
