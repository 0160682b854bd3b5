package joblog

import (
	"bytes"
	"fmt"
	"slices"
)

// keptBytes is how many bytes are printed from each end of a failed command's output.
const keptBytes = 512 << 10

// headAndTail buffers the start and the end of a stream.
type headAndTail struct {
	head  []byte
	tail  []byte // ring buffer of up to keptBytes
	next  int    // next write position in tail, once it is full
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

// join returns the buffered output. If the middle was dropped, it is replaced by a line with the number of missing bytes,
// and the partial lines on both sides are dropped too.
func (h *headAndTail) join() []byte {
	head, tail := h.head, slices.Concat(h.tail[h.next:], h.tail[:h.next])
	if h.total == int64(len(head)+len(tail)) {
		return slices.Concat(head, tail)
	}
	separator := "\n"
	if end := bytes.LastIndexByte(head, '\n') + 1; end > keptBytes/2 { // keep a very long partial line
		head, separator = head[:end], ""
	}
	if end := bytes.IndexByte(tail, '\n') + 1; end < keptBytes/2 {
		tail = tail[end:]
	}
	mark := fmt.Sprintf("%s... %d bytes dropped: --stream shows all output ...\n", separator, h.total-int64(len(head)+len(tail)))
	return slices.Concat(head, []byte(mark), tail)
}
