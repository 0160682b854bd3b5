package programs

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/settle-cm/settle/providers/files"
)

// drainTime limits the wait for the end of a dump after its script has exited. A background process may hold the pipe.
const drainTime = time.Minute

// dumpPipe carries a dump from a script to its file, and stops the dump before it fills the disk.
type dumpPipe struct {
	from, to *os.File
	copied   chan error
}

// openDumpPipe starts to copy from a new pipe into file. After an error it closes the pipe, so the script gets SIGPIPE.
func openDumpPipe(file *os.File) (*dumpPipe, error) {
	from, to, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &dumpPipe{from: from, to: to, copied: make(chan error, 1)}
	go func() {
		_, err := io.Copy(reserveWriter{file, files.NewReserve(file.Name())}, from)
		p.copied <- errors.Join(err, from.Close())
	}()
	return p, nil
}

// locate returns the path under which this process can open the pipe for writing.
func (p *dumpPipe) locate() string { return fmt.Sprintf("/dev/fd/%d", p.to.Fd()) }

// finish waits until the file has all that the script wrote, and returns the error of the copy.
func (p *dumpPipe) finish() error {
	_ = p.from.SetReadDeadline(time.Now().Add(drainTime)) // fails if the copy has ended
	return errors.Join(p.to.Close(), <-p.copied)
}

// reserveWriter fails instead of writing into the reserve of the file's disk.
type reserveWriter struct {
	file    *os.File
	reserve files.Reserve
}

func (w reserveWriter) Write(chunk []byte) (int, error) {
	if err := w.reserve.Admit(int64(len(chunk))); err != nil {
		return 0, err
	}
	return w.file.Write(chunk)
}
