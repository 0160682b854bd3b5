package inputs

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// findAndRestart remembers the files of q, and returns the memory as the next run loads it.
func findAndRestart(t *testing.T, m *Memory, q Query) (Found, *Memory) {
	t.Helper()
	found, err := m.Find(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	found.Remember()
	m.changed = true
	text := m.Encode(map[string]bool{q.ID: true})
	return found, &Memory{Load: func() []byte { return text }}
}

func TestAnEditThatKeepsSizeAndTimeIsFound(t *testing.T) {
	for _, size := range []int{1, chunkSize + 1} {
		q := Query{ID: "exec#a", Dir: t.TempDir(), Patterns: []string{"*"}, Key: key}
		path, content, m := filepath.Join(q.Dir, "a"), make([]byte, size), &Memory{}
		for _, step := range []struct {
			lastByte byte
			modified int64
			want     []string
		}{{0, 1e9, []string{"a is new"}}, {0, 1e9 + 60, nil}, {1, 1e9 + 60, []string{"a changed"}}} {
			content[size-1] = step.lastByte
			at := time.Unix(step.modified, 0)
			if err := errors.Join(os.WriteFile(path, content, 0o600), os.Chtimes(path, at, at)); err != nil {
				t.Fatal(err)
			}
			var found Found
			found, m = findAndRestart(t, m, q)
			if !slices.Equal(found.Changes, step.want) || (found.Sum == found.Compared) != (step.want == nil) {
				t.Errorf("%d bytes, %+v: changes %q", size, step, found.Changes)
			}
		}
	}
}

// The journals of earlier releases have these sums. The reader cannot be rewound, so a changed file is read only once.
func TestTheSumIsAKeyedSHA256(t *testing.T) {
	h := newHasher(key)
	for _, row := range []struct{ size, expected int }{{0, 0}, {chunkSize + 9, 0}, {5, 5}, {5, chunkSize}} {
		content, mac := bytes.Repeat([]byte("x"), row.size), hmac.New(sha256.New, key)
		mac.Write(content)
		f := file{quick: quickSum{1}}
		err := h.sum(t.Context(), bytes.NewBuffer(content), int64(row.expected), &f, nil)
		if err != nil || f.sum != [sumLen]byte(mac.Sum(nil)) || f.quick == (quickSum{1}) {
			t.Errorf("%+v: %+v, %v", row, f, err)
		}
	}
}

func TestQuickSumsBelongToOneList(t *testing.T) {
	stored := list{sum: "one", files: []file{{quick: quickSum{1}}, {}}}
	text := encodeQuickSums(stored)
	for _, row := range []struct {
		sum, text string
		want      quickSum
	}{{"one", text, quickSum{1}}, {"two", text, quickSum{}}, {"one", text[:len(text)-1], quickSum{}}, {"one", "", quickSum{}}} {
		l := list{sum: row.sum, files: make([]file, 2)}
		if l.decodeQuickSums(row.text); l.files[0].quick != row.want {
			t.Errorf("%+v: %v", row, l.files[0].quick)
		}
	}
}

func TestAQuickSumDependsOnKeyIDAndSize(t *testing.T) {
	id := make([]byte, 20)
	h := newHasher(key)
	sums := map[quickSum]bool{h.sumID(id, 1): true, h.sumID(id, 2): true, newHasher([]byte("other")).sumID(id, 1): true}
	for i := range id {
		id[i]++
		sums[h.sumID(id, 1)] = true
	}
	if len(sums) != 3+len(id) {
		t.Errorf("only %d sums differ", len(sums))
	}
}

// Each scan has its own hashers, so 300 builds would otherwise allocate 75 MB.
func TestOnlyALargeFileNeedsALargeBuffer(t *testing.T) {
	h := newHasher(key)
	for _, size := range []int{5, chunkSize} {
		if err := h.sum(t.Context(), bytes.NewReader(make([]byte, size)), int64(size), &file{}, nil); err != nil {
			t.Fatal(err)
		}
		if isLarge := h.buffer.Cap() >= chunkSize; isLarge != (size == chunkSize) {
			t.Errorf("after a file of %d bytes, the buffer has %d", size, h.buffer.Cap())
		}
	}
}
