package client

import (
	"bytes"
	"context"
	"crypto/rand"
	_ "embed" // execute.sh
	"io"
	"strconv"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/locale"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

//go:embed execute.sh
var executeScript string

// maxOutput is how many bytes of `settle run` output are kept per host. A single line of this size is an error.
const maxOutput = 16 << 20

// Executed is the result of a `settle run` command on one host.
type Executed struct {
	Exit      *int   `json:"exit"`   // nil when the connection broke
	Output    string `json:"output"` // standard output and standard error
	Truncated bool   `json:"output_truncated"`
}

// Shell is an ssh session that is ready to run one shell command, without starting settle on the host.
type Shell struct {
	*Session
	end string // random marker that ends the command's output
}

// OpenShell is like Connect, but prepares to run the shell command text instead of settle.
func (d *Dialer) OpenShell(ctx context.Context, login hosts.Login, text string) (*Shell, error) {
	own, end := *d, rand.Text()
	own.executes = []string{"sh", text, end, locale.Variables, locale.Fallback}
	c, failure := own.logIn(ctx, login)
	if failure != nil {
		return nil, failure
	}
	defer context.AfterFunc(ctx, c.kill)()
	if _, err := own.awaitSystem(c, login); err != nil {
		return nil, d.explainStart(c, err, "start a shell", login)
	}
	return &Shell{&Session{conn: c}, end}, nil
}

// Execute runs the command. After an error, the result has the output so far.
func (s *Shell) Execute() (e Executed, err error) {
	s.order(wire.Order{Request: &wire.Request{}}) // any line makes execute.sh start the command
	var out []byte
	lines := s.conn.lines
	for lines.Scan() {
		if code, isEnd := bytes.CutPrefix(lines.Bytes(), []byte(s.end+" ")); isEnd {
			if !e.Truncated {
				out = bytes.TrimSuffix(out, []byte("\n")) // execute.sh added this newline
			}
			status, err := strconv.Atoi(string(bytes.TrimSpace(code)))
			e.Output, e.Exit = string(out), &status
			return e, err
		}
		e.Truncated = e.Truncated || len(out)+len(lines.Bytes()) > maxOutput
		if !e.Truncated {
			out = append(append(out, lines.Bytes()...), '\n')
		}
	}
	e.Output, err = string(out), lines.Err()
	if err == nil {
		err = io.EOF
	}
	return e, s.conn.explain(err, "run the command", Broken)
}
