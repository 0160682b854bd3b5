package site

import (
	"archive/tar"
	"cmp"
	"compress/flate"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/spool"
)

const (
	tarBlock   = 512          // a tar archive pads each file's content to a multiple of this size
	tarTrailer = 2 * tarBlock // the zeros that end a tar archive

	gzipHeader = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x04\xff" // as compress/gzip writes it for BestSpeed
	finalBlock = "\x01\x00\x00\xff\xff"                     // an empty block that ends a deflate stream
)

// snapshot stores the files of all packs of a Site. It reads and compresses each file once, so all hosts get the same
// content, and a further pack needs space only for the files that no earlier pack has.
type snapshot struct {
	dir    string
	plain  spool.Spool                // parts of tar archives
	common func() (spool.Span, error) // the whole tar archive of the files for all hosts
	files  map[bundle.Entry]*file     // the other entries, by identify; guarded by Site.mu

	compressing sync.Mutex
	packed      spool.Spool               // parts of tar.gz archives
	deflated    map[spool.Span]spool.Span // maps a span of plain to its compressed form in packed
}

// file is the snapshot of one entry.
type file struct {
	header  tar.Header
	content spool.Span // including the padding
	// headers has the encoded header for each name. The name of a file outside the directory depends on the pack.
	headers map[string]spool.Span
}

func newSnapshot(dir string, common []bundle.Entry) *snapshot {
	s := &snapshot{dir: dir, files: map[bundle.Entry]*file{}, deflated: map[spool.Span]spool.Span{}}
	s.common = sync.OnceValues(func() (spool.Span, error) {
		root, err := os.OpenRoot(dir)
		if err != nil {
			return spool.Span{}, err
		}
		defer root.Close()
		return appendTo(&s.plain, func() error { return bundle.WriteTar(root, common, &s.plain, Limits) })
	})
	return s
}

// appendTo calls write, and returns the span that write has added to the spool.
func appendTo(to *spool.Spool, write func() error) (spool.Span, error) {
	from := to.Size()
	err := write()
	return spool.Span{From: from, To: to.Size()}, err
}

// compose returns the spans of plain that form the tar archive of the common entries and extra. The bytes must equal what
// bundle.WriteTar writes, because hosts verify their digest, and saved plans store it.
func (s *snapshot) compose(extra []bundle.Entry) ([]spool.Span, error) {
	common, err := s.common()
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(s.dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	spans := []spool.Span{{From: common.From, To: common.To - tarTrailer}}
	var size int64
	for i, entry := range extra {
		f, err := s.take(root, entry)
		if err == nil {
			size += f.header.Size
			err = Limits.CheckEntry(f.rename(entry.Name), i+1, size)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", entry.Name, err)
		}
		spans = append(spans, f.headers[entry.Name])
		if f.header.Size > 0 {
			spans = append(spans, f.content)
		}
	}
	return append(spans, spool.Span{From: common.To - tarTrailer, To: common.To}), nil
}

// identify returns the key of an entry in files. The key has the entry's path on disk instead of its name in a pack.
func (s *snapshot) identify(e bundle.Entry) bundle.Entry {
	return bundle.Entry{Type: e.Type, Link: e.Link, From: cmp.Or(e.From, filepath.Join(s.dir, e.Name))}
}

// take returns the snapshot of an entry, with a header for the entry's name. Only the first call reads the file.
func (s *snapshot) take(root *os.Root, entry bundle.Entry) (*file, error) {
	f := s.files[s.identify(entry)]
	if f == nil {
		return s.read(root, entry)
	}
	if _, has := f.headers[entry.Name]; has {
		return f, nil
	}
	header, err := appendTo(&s.plain, func() error { return tar.NewWriter(&s.plain).WriteHeader(f.rename(entry.Name)) })
	if err == nil {
		f.headers[entry.Name] = header
	}
	return f, err
}

// read adds an entry to plain and to files.
func (s *snapshot) read(root *os.Root, entry bundle.Entry) (*file, error) {
	from := s.plain.Size()
	header, err := bundle.WriteEntry(root, entry, &s.plain, Limits)
	if err != nil {
		return nil, err
	}
	padded := (header.Size + tarBlock - 1) / tarBlock * tarBlock
	content := spool.Span{From: s.plain.Size() - padded, To: s.plain.Size()}
	f := &file{header: *header, content: content, headers: map[string]spool.Span{entry.Name: {From: from, To: content.From}}}
	s.files[s.identify(entry)] = f
	return f, nil
}

// rename returns a copy of the file's header with another name.
func (f *file) rename(name string) *tar.Header {
	header := f.header
	header.Name = name
	if header.Typeflag == tar.TypeDir {
		header.Name += "/"
	}
	return &header
}

// compress returns the tar.gz of spans, whose bytes have the CRC-32 crc.
//
// bundle.Extract accepts only one gzip member. So each span is compressed to deflate blocks that refer to no earlier data
// and end on a byte boundary. Such blocks can be concatenated in any order between one gzip header and one trailer.
func (s *snapshot) compress(spans []spool.Span, crc uint32) (*spool.Selection, error) {
	s.compressing.Lock()
	defer s.compressing.Unlock()
	w, _ := flate.NewWriter(&s.packed, flate.BestSpeed) // the level is valid
	plain := s.plain.Select(s.listUncompressed(spans)...).Reader()
	parts := []spool.Span{s.appendPacked([]byte(gzipHeader))}
	for _, span := range spans {
		if _, has := s.deflated[span]; !has {
			part, err := appendTo(&s.packed, func() error {
				w.Reset(&s.packed)
				_, err := io.CopyN(w, plain, span.To-span.From)
				return cmp.Or(err, w.Flush())
			})
			if err != nil {
				return nil, err
			}
			s.deflated[span] = part
		}
		parts = append(parts, s.deflated[span])
	}
	trailer := binary.LittleEndian.AppendUint32([]byte(finalBlock), crc)
	trailer = binary.LittleEndian.AppendUint32(trailer, uint32(s.plain.Select(spans...).Size())) // gzip stores the size modulo 2^32
	return s.packed.Select(append(parts, s.appendPacked(trailer))...), nil
}

// listUncompressed returns the spans that deflated lacks, each once. One reader then serves them all, and decrypts a block
// of many small files once.
func (s *snapshot) listUncompressed(spans []spool.Span) (list []spool.Span) {
	isListed := map[spool.Span]bool{}
	for _, span := range spans {
		if _, has := s.deflated[span]; !has && !isListed[span] {
			isListed[span] = true
			list = append(list, span)
		}
	}
	return list
}

func (s *snapshot) appendPacked(data []byte) spool.Span {
	from := s.packed.Size()
	_, _ = s.packed.Write(data) // never fails
	return spool.Span{From: from, To: s.packed.Size()}
}
