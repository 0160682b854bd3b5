package exec

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// result has the same fields as a command result that Ansible stores with `register`.
type result struct {
	Code        int      `json:"rc"`
	Failed      bool     `json:"failed"`
	Changed     bool     `json:"changed"`
	Stdout      string   `json:"stdout"`
	StdoutLines []string `json:"stdout_lines"`
	Stderr      string   `json:"stderr"`
	StderrLines []string `json:"stderr_lines"`
}

// describeResult builds the JSON value of a fact with `format: result`.
func (c *command) describeResult(code int, stdout, stderr string) model.Reading {
	r := result{Code: code, Failed: !slices.Contains(c.returns, code), Stdout: strings.TrimRight(stdout, "\r\n"), Stderr: strings.TrimRight(stderr, "\r\n")}
	r.StdoutLines, r.StderrLines = splitLines(r.Stdout), splitLines(r.Stderr)
	text, err := json.Marshal(r)
	return model.Reading{Text: string(text), Err: err}
}

func splitLines(text string) []string {
	lines := []string{}
	for line := range strings.Lines(text) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	return lines
}
