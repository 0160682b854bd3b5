package argfiles

import (
	"errors"
	"fmt"
	"hash/maphash"
	"io/fs"
	"os"
	"strings"
)

// A step of settle task may change a file that the loader has used. Files therefore records the result of each access, so
// that the manifest is loaded again only if a result has changed.

// access is one kind of access to one path.
type access struct {
	kind accessKind
	path string
}

type accessKind int

const (
	accessList accessKind = iota
	accessPeek
	accessRead
)

// accessResult identifies the latest result of an access.
type accessResult struct {
	digest uint64
	stamp  stamp // zero until Refresh has compared the file
}

var digestSeed = maphash.MakeSeed()

// record stores the result of an access, and increases the version if the result has changed.
func (r *Files) record(a access, data []byte, err error) {
	var h maphash.Hash
	h.SetSeed(digestSeed)
	_, _ = fmt.Fprintln(&h, data == nil, err) // a hash accepts every write
	_, _ = h.Write(data)
	previous, isKnown := r.results[a]
	if isKnown && previous.digest == h.Sum64() {
		return
	}
	if isKnown {
		r.version++
	}
	r.results[a] = accessResult{digest: h.Sum64()}
}

// list is listBelow for a load.
func (r *Files) list(dir string) ([]string, error) {
	names, err := listBelow(dir)
	r.record(access{accessList, dir}, []byte(strings.Join(names, "\x00")), err)
	return names, err
}

// peek is PeekFile for a load.
func (r *Files) peek(path string) []byte {
	data := PeekFile(path)
	r.record(access{accessPeek, path}, data, nil)
	return data
}

// Version returns a number that increases whenever a load or Refresh finds that a file or a listing has changed.
func (r *Files) Version() int { return r.version }

// Freeze makes Refresh skip these files. It is for included manifests: the main manifest is read only once, and its
// previous text must not be combined with their new text.
func (r *Files) Freeze(paths []string) {
	for _, path := range paths {
		delete(r.results, access{accessRead, path})
	}
}

// Refresh repeats the accesses of all loads so far, and updates Read and Version. It reports whether a file in Read has
// changed.
func (r *Files) Refresh() (hasRewritten bool) {
	for a, previous := range r.results {
		if a.kind == accessList {
			_, _ = r.list(a.path) // the next load reports the error
			continue
		}
		now := readStamp(a.path) // before the content, so that a write in between gives another stamp
		switch {
		case now != stamp{} && now == previous.stamp:
			continue
		case a.kind == accessPeek:
			r.peek(a.path)
		case r.readAgain(a.path):
			hasRewritten = true
		}
		r.results[a] = accessResult{r.results[a].digest, now}
	}
	return hasRewritten
}

// readAgain updates a file in Read, and reports whether it has changed. A deleted file keeps its text, so that
// `clean build` can delete a template and generate it again.
func (r *Files) readAgain(path string) (hasChanged bool) {
	previous, wasRead := r.Read[path]
	if !wasRead {
		_, err := r.include(path) // the next load reports the error
		return err == nil
	}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return false
	}
	before := r.version
	delete(r.Read, path)
	r.left += len(previous)
	_, _ = r.readAndRecord(path) // the next load reports the error
	return r.version != before
}

// readAndRecord adds a file to Read.
func (r *Files) readAndRecord(path string) ([]byte, error) {
	data, err := readRegular(path, r.left)
	r.record(access{accessRead, path}, data, err)
	if err != nil {
		return nil, err
	}
	r.left -= len(data)
	r.Read[path] = data
	return data, nil
}
