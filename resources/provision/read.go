package provision

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/bounded"
)

// maxFile is the largest size in bytes of a file with a key, a token or an inventory. A
// helper reads or writes its content.
const maxFile = model.MaxReply

// read returns the content of a file that the manifest names.
func (s *server) read(path string) (string, error) {
	f, err := s.w.Disk.OpenSource(path)
	if errors.Is(err, fs.ErrPermission) {
		return "", model.NotPermitted(err)
	}
	if err != nil {
		return "", err
	}
	return readAll(f, path)
}

// readIfThere returns the content of one of the server's files, or "" and false
// if it is missing. It does not follow a link at the end of the path.
func (s *server) readIfThere(path string) (string, bool, error) {
	state, err := s.w.Disk.Look(path)
	if err != nil || state.Kind == disk.Missing {
		return "", false, err
	}
	text, err := s.readDeclared(path)
	return text, err == nil, err
}

// readDeclared returns the text of a file that the resource keeps.
func (s *server) readDeclared(path string) (string, error) {
	f, err := s.w.Disk.Open(path)
	if err != nil {
		return "", err
	}
	return readAll(f, path)
}

// readAll reads a file up to maxFile and closes it.
func readAll(f io.ReadCloser, path string) (string, error) {
	defer f.Close()
	data, err := bounded.Read(f, maxFile)
	switch {
	case bounded.IsTooLarge(err):
		return "", fmt.Errorf("read %s: it is larger than %d MiB", path, maxFile>>20)
	case err != nil:
		return "", fmt.Errorf("read %s: %w", path, err)
	}
	return string(data), nil
}
