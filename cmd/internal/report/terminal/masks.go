package terminal

import "io"

// WriteMasks writes the workflow commands that make GitHub hide secrets. They contain the secrets in clear text, and only
// the runner removes them. So a regular file, which the job may upload or post, gets one note instead.
func (c *Console) WriteMasks(commands []byte) {
	if !c.isFile || len(commands) == 0 {
		c.WriteCommand(commands)
		return
	}
	c.notesMask.Do(func() {
		c.PrintText("note: standard error is a file, so settle writes no masks, and GitHub may show the manifest's secrets in later steps; redirect only standard output")
	})
}

func isRegularFile(w io.Writer) bool {
	file, ok := fileOf(w)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular()
}
