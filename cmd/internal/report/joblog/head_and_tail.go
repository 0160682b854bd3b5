package joblog

import (
	"bytes"
	"fmt"
	"slices"
)

// keptBytes is how much of the start, and how much of the end, of a failed command's output is printed.
const keptBytes = 512 << 10

// headAndTail keeps both ends of a stream.
type headAndTail struct {
	head  []byte
	tail  []byte // a ring of up to keptBytes
	next  int    // where the ring is overwritten next, once it is full
	total int64
}

func (h *headAndTail) write(chunk []byte, _ bool) {
	h.total += int64(len(chunk))
	for _, part := range []*[]byte{&h.head, &h.tail} {
		n := min(keptBytes-len(*part), len(chunk))
		*part = append(*part, chunk[:n]...)
		chunk = chunk[n:]
	}
	for len(chunk) > 0 {
		n := copy(h.tail[h.next:], chunk)
		h.next = (h.next + n) % keptBytes
		chunk = chunk[n:]
	}
}

// join returns the kept output. If the middle was dropped, a line in its place says how many bytes
// are missing, and the incomplete lines on both sides of it are dropped too.
func (h *headAndTail) join() []byte {
	head, tail := h.head, slices.Concat(h.tail[h.next:], h.tail[:h.next])
	if h.total == int64(len(head)+len(tail)) {
		return slices.Concat(head, tail)
	}
	separator := "\n"
	if end := bytes.LastIndexByte(head, '\n') + 1; end > keptBytes/2 { // a very long line is cut instead
		head, separator = head[:end], ""
	}
	if end := bytes.IndexByte(tail, '\n') + 1; end < keptBytes/2 {
		tail = tail[end:]
	}
	mark := fmt.Sprintf("%s... %d bytes dropped: --stream shows all output ...\n", separator, h.total-int64(len(head)+len(tail)))
	return slices.Concat(head, []byte(mark), tail)
}
