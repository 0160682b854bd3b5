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

// AskToApply prompts with question, and reports whether the answer is yes. EOF or a cancelled ctx counts as no.
func (c *Console) AskToApply(ctx context.Context, in io.Reader, question string) bool {
	answer, _ := c.Ask(ctx, in, question+" [y/N] ")
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer == "y" || answer == "yes" {
		return true
	}
	c.IsDeclined = true
	c.PrintText("nothing applied")
	return false
}

// Ask prints question and reads one line as the answer.
func (c *Console) Ask(ctx context.Context, in io.Reader, question string) (string, error) {
	c.PrintMark(question)
	c.Flush()
	return await(ctx, func() (string, error) { return readLine(in) })
}

// AskPassword prompts for a password with echo turned off. If in is not a terminal, it reads a line without prompting.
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
	defer func() { _ = term.Restore(fd, before) }() // after Ctrl-C, ReadPassword still blocks with echo off
	c.PrintMark(question)
	c.Flush()
	return await(ctx, func() (string, error) {
		password, err := term.ReadPassword(fd)
		return string(password), err
	})
}

// DiscardInput drains the rest of a pasted multi-line secret from the terminal, so that the shell does not run those lines
// or save them in its history. It keeps reading until the process exits, so no prompt may follow.
func DiscardInput(ctx context.Context, in io.Reader) {
	file, ok := in.(*os.File)
	if !ok {
		return
	}
	fd := int(file.Fd())
	before, err := term.MakeRaw(fd) // the last line may lack a newline
	if err != nil {
		return
	}
	defer func() { _ = term.Restore(fd, before) }() // fails only if the terminal is gone
	go func() { _, _ = io.Copy(io.Discard, in) }()
	select {
	case <-ctx.Done():
	case <-time.After(300 * time.Millisecond):
	}
}

// byteByByte reads one byte at a time, so that buffering does not consume the answer to the next prompt.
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
