package server

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/providers/replace"
)

// receive unpacks the controller's files into this run's temporary directory. The archive is cached until an apply uses it,
// so that a plan and its apply need only one upload.
func (s *Site) receive() error {
	if s.unpackStored() {
		return nil
	}
	err := s.fetch(true)
	if replace.IsDiskFull(err) { // the files may fit if the archive is not cached
		return s.fetch(false)
	}
	return err
}

// packHeader returns the first line of a cached archive file. The tar.gz follows it.
func (s *Site) packHeader() string { return s.Digest + "\n" }

// unpackStored unpacks the archive cached by an earlier run, if its digest matches, and reports success.
func (s *Site) unpackStored() bool {
	file, err := os.Open(s.place("packs"))
	if err != nil {
		return false
	}
	defer file.Close()
	header := make([]byte, len(s.packHeader()))
	if _, err := io.ReadFull(file, header); err != nil || string(header) != s.packHeader() {
		return false
	}
	return s.fillCopy(func() error { return s.unpack(file) }) == nil
}

// fetch requests the archive from the controller, and unpacks it as it arrives.
func (s *Site) fetch(storesArchive bool) error {
	answer, err := s.link.Ask(wire.Message{WantsSite: true})
	if err != nil {
		return err
	}
	if answer.Site == nil {
		return errors.New("your machine has sent no archive")
	}
	defer answer.Site.Close()
	return s.fillCopy(func() error {
		if storesArchive {
			return s.unpackAndStore(answer.Site)
		}
		return s.unpack(answer.Site)
	})
}

// unpackAndStore unpacks the archive, and caches it in packs/. Until it is verified, the archive stays in this run's
// temporary directory, which is removed after an error or a kill.
func (s *Site) unpackAndStore(packed io.Reader) error {
	path := filepath.Join(filepath.Dir(s.copy.Name()), "pack")
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.WriteString(s.packHeader()); err != nil {
		return err
	}
	if err := s.unpack(io.TeeReader(packed, file)); err != nil {
		return err
	}
	_ = os.Rename(path, s.place("packs")) // on failure, the next run requests the archive again
	return nil
}

// fillCopy creates this run's temporary directory, and calls fill. It removes the directory on error.
func (s *Site) fillCopy(fill func() error) error {
	err := s.makeCopy()
	if err == nil {
		err = fill()
	}
	if err != nil {
		s.dropCopy() // the partial copy may have filled the disk
	}
	return err
}

// passSite delivers a protocol message that is followed by the project's archive, and returns when the archive has been read
// from the connection. It discards the part of the archive that the receiver does not read.
func (c *line) passSite(o wire.Order, in io.Reader) error {
	archive := &io.LimitedReader{R: in, N: o.SiteSize}
	r, w := io.Pipe()
	o.Site = r
	c.orders <- o
	_, _ = io.Copy(w, archive) // archive.N reveals a truncated transfer
	_, _ = io.Copy(io.Discard, archive)
	var err error
	if archive.N > 0 {
		err = ErrClosed
	}
	_ = w.CloseWithError(err) // always returns nil
	return err
}
