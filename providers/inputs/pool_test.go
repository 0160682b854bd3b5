package inputs

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
)

// encodeItem returns the list of a command that reads count common files, and one file of its own among them.
func encodeItem(item, count int) string {
	var files []file
	for n := range count {
		files = append(files, file{path: fmt.Sprintf("src/%04d.h", n), stamp: stamp{size: 1, inode: uint64(n)}})
	}
	files = slices.Insert(files, item%count, file{path: fmt.Sprintf("src/%04d.c", item)})
	for i := range files {
		sum := sha256.Sum256([]byte(files[i].path))
		copy(files[i].sum[:], sum[:])
	}
	return encodeList(list{sumList(key, files), files})
}

func loadText(text []byte) *Memory {
	m := &Memory{Load: func() []byte { return text }}
	m.recall("")
	return m
}

func addHeader(first string, body []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte(first), crc32.ChecksumIEEE(body)), body...)
}

func TestStateGrowsWithFilesPlusCommands(t *testing.T) {
	measure := func(count int) (stored, inMemory int) {
		m, ids := loadText(nil), map[string]bool{}
		m.pool.uncutBytes = maxUncut // so that both sizes are cut from their first list
		for item := range count {
			ids[fmt.Sprint(item)] = true
			m.remember(fmt.Sprint(item), encodeItem(item, count))
		}
		text := m.Encode(ids)
		again := loadText(text)
		for item := range count {
			if id, want := fmt.Sprint(item), encodeItem(item, count); m.recall(id) != want || again.recall(id) != want {
				t.Fatalf("item %d of %d has another list", item, count)
			}
		}
		return len(text), m.pool.data.Len()
	}
	smallStored, smallInMemory := measure(40)
	stored, inMemory := measure(400)
	if stored > 12*smallStored || inMemory > 12*smallInMemory {
		t.Errorf("stored %d and %d bytes, in memory %d and %d", smallStored, stored, smallInMemory, inMemory)
	}
}

func TestTheFirstListsAreKeptOnceAndUncut(t *testing.T) {
	m, text := loadText(nil), encodeItem(0, 100)
	m.remember("a", text)
	m.remember("b", strings.Clone(text))
	if m.pool.uncutBytes != len(text) || m.pool.data.Len() != 0 || m.recall("b") != text {
		t.Errorf("two lists of %d bytes take %d uncut, and %d cut", len(text), m.pool.uncutBytes, m.pool.data.Len())
	}
	m.remember("c", strings.Repeat(text, maxUncut/len(text)))
	if m.pool.uncutBytes != len(text) || m.pool.data.Len() == 0 {
		t.Errorf("beyond the limit, %d bytes are uncut, and %d cut", m.pool.uncutBytes, m.pool.data.Len())
	}
}

func TestUnusedChunksAreDropped(t *testing.T) {
	common := encodeItem(0, 100)
	m := loadText(nil)
	m.remember("kept", common)
	m.remember("replaced", common+"unused")
	m.remember("deleted", "unused"+common)
	again := loadText(m.Encode(map[string]bool{"kept": true, "replaced": true, "deleted": true}))
	again.remember("replaced", common)
	text := again.Encode(map[string]bool{"kept": true, "replaced": true})
	if bytes.Contains(text, []byte("unused")) || len(text) > len(common)+100 {
		t.Errorf("a list of %d bytes takes %d: %q", len(common), len(text), text)
	}
}

func TestTextsOfAnyLengthAreReadBack(t *testing.T) {
	long := encodeItem(0, 100)
	for _, text := range []string{"", "a", long[:minPooled-1], long[:minPooled], long, strings.Repeat("\x00", 9000)} {
		unpooled := loadText(addHeader("settle inputs 1\n", appendText(appendText(nil, "a"), text)))
		unpooled.remember("b", text+".")
		m := loadText(unpooled.Encode(map[string]bool{"a": true, "b": true}))
		if unpooled.recall("a") != text || m.recall("a") != text || m.recall("b") != text+"." {
			t.Errorf("a text of %d bytes has changed", len(text))
		}
		if m.remember("a", text); m.HasChanged() {
			t.Errorf("the same text of %d bytes counts as a change", len(text))
		}
		if m.remember("b", text); !m.HasChanged() {
			t.Errorf("a shortened text of %d bytes counts as the same", len(text))
		}
	}
}

func TestSpansOutsideThePoolAreRefused(t *testing.T) {
	for spans, want := range map[string]string{
		"\x01\x01\x03": "ool",
		"\x01\x01\x04": "",
		"\x01\x05\x00": "",
		"\x02\x00\x01": "",
	} {
		if got := loadText(addHeader(header, []byte("\x01\x04pool\x01a"+spans))).recall("a"); got != want {
			t.Errorf("%q: %q, want %q", spans, got, want)
		}
	}
}

func TestAViewKeepsFewLargeScans(t *testing.T) {
	dir, m := t.TempDir(), &Memory{}
	for n := range 2 * maxLargeScans {
		write(t, dir, fmt.Sprintf("%d.c", n), fmt.Sprintf("%d.h", n))
	}
	defer m.Share()()
	sum := func(n int) string {
		found, err := m.Find(t.Context(), Query{Dir: dir, Patterns: []string{fmt.Sprintf("%d.c", n), "*.h"}, Key: key})
		if err != nil {
			t.Fatal(err)
		}
		return found.Sum
	}
	first := sum(0)
	for n := range 2 * maxLargeScans {
		sum(n)
	}
	if again, kept := sum(0), len(m.cache.shared.scans); again != first || kept != maxLargeScans {
		t.Errorf("the sum %q became %q, and %d scans are kept", first, again, kept)
	}
}
