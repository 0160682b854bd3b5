package terminal

import (
	"bufio"
	"context"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/term"
)

// AskToApply asks a question, and reports whether the answer is yes. The end of the input or
// of the context is no.
func (c *Console) AskToApply(ctx context.Context, in io.Reader, question string) bool {
	answer, _ := c.Ask(ctx, in, question+" [y/N] ")
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer == "y" || answer == "yes" {
		return true
	}
	c.PrintText("nothing applied")
	return false
}

// Ask prints a question, and returns the line that answers it.
func (c *Console) Ask(ctx context.Context, in io.Reader, question string) (string, error) {
	c.PrintMark(question)
	c.Flush()
	return await(ctx, func() (string, error) { return readLine(in) })
}

// AskPassword asks on a terminal, without its echo. From another input it only reads a line.
func (c *Console) AskPassword(ctx context.Context, in io.Reader, question string) (string, error) {
	file, ok := in.(*os.File)
	if !ok || !IsTerminal(file) {
		return await(ctx, func() (string, error) { return readLine(in) })
	}
	fd := int(file.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return "", err
	}
	defer c.PrintText("")
	defer func() { _ = term.Restore(fd, before) }() // after Ctrl-C the read goes on, without its echo
	c.PrintMark(question)
	c.Flush()
	return await(ctx, func() (string, error) {
		password, err := term.ReadPassword(fd)
		return string(password), err
	})
}

// DiscardInput drops the rest of a pasted secret from a terminal: the shell would run those lines, and keep them
// in its history. The read goes on until the process ends, so no question may follow.
func DiscardInput(ctx context.Context, in io.Reader) {
	file, ok := in.(*os.File)
	if !ok {
		return
	}
	fd := int(file.Fd())
	before, err := term.MakeRaw(fd) // the last line may have no end
	if err != nil {
		return
	}
	defer func() { _ = term.Restore(fd, before) }() // fails only for a terminal that is gone
	go func() { _, _ = io.Copy(io.Discard, in) }()
	select {
	case <-ctx.Done():
	case <-time.After(300 * time.Millisecond):
	}
}

// byteByByte leaves the next line in the input, for the next question.
type byteByByte struct{ io.Reader }

func (b byteByByte) Read(p []byte) (int, error) { return b.Reader.Read(p[:min(1, len(p))]) }

func readLine(in io.Reader) (string, error) {
	line, err := bufio.NewReader(byteByByte{in}).ReadString('\n')
	if line != "" {
		err = nil
	}
	return strings.TrimRight(line, "\r\n"), err
}

func await(ctx context.Context, read func() (string, error)) (string, error) {
	type answer struct {
		text string
		err  error
	}
	done := make(chan answer, 1)
	go func() {
		text, err := read()
		done <- answer{text, err}
	}()
	select {
	case a := <-done:
		return a.text, a.err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}
