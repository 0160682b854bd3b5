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
	for _, size := range []int{1, chunkSize + 1, maxBuffered + 1} {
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
	for _, row := range []struct{ size, expected int }{{0, 0}, {maxBuffered + 9, 0}, {5, 5}, {5, maxBuffered}} {
		content, mac := bytes.Repeat([]byte("x"), row.size), hmac.New(sha256.New, key)
		mac.Write(content)
		f, known := file{quick: quickSum{1}}, file{quick: quickSum{2}}
		err := h.sum(t.Context(), bytes.NewBuffer(content), int64(row.expected), &f, &known)
		if err != nil || f.sum != [sumLen]byte(mac.Sum(nil)) || f.quick == (quickSum{1}) {
			t.Errorf("%+v: %+v, %v", row, f, err)
		}
	}
}

// A false stored sum survives only if SHA-256 is skipped.
func TestAnEqualQuickSumKeepsTheStoredSum(t *testing.T) {
	for name, row := range map[string]struct {
		edit   func(*Memory, *Query, *list)
		isKept bool
	}{
		"nothing differs":     {func(*Memory, *Query, *list) {}, usesQuickSums},
		"another key":         {func(_ *Memory, q *Query, _ *list) { q.Key = []byte("other") }, false},
		"another list":        {func(_ *Memory, _ *Query, l *list) { l.sum = sumList(key, l.files) }, false},
		"a state from 0.9":    {func(m *Memory, q *Query, _ *list) { delete(m.lists, q.quickKey()) }, false},
		"truncated quick sum": {func(m *Memory, q *Query, l *list) { m.remember(q.quickKey(), l.sum+"x") }, false},
	} {
		q := Query{ID: "exec#a", Dir: t.TempDir(), Patterns: []string{"*"}, Key: key}
		write(t, q.Dir, "a", "b")
		_, m := findAndRestart(t, &Memory{}, q)
		l, _ := decodeList(m.recall(q.ID))
		l.files[1].sum, l.files[1].stamp = [sumLen]byte{1}, stamp{}
		row.edit(m, &q, &l)
		m.remember(q.ID, encodeList(l))
		if found, _ := findAndRestart(t, m, q); slices.Contains(found.Changes, "b changed") == row.isKept {
			t.Errorf("%s: changes %q", name, found.Changes)
		}
	}
}

// Each scan has its own hashers, so 300 builds would otherwise allocate 75 MB.
func TestOnlyALargeFileNeedsALargeBuffer(t *testing.T) {
	h := newHasher(key)
	for _, size := range []int{5, maxBuffered} {
		if err := h.sum(t.Context(), bytes.NewReader(make([]byte, size)), int64(size), &file{}, nil); err != nil {
			t.Fatal(err)
		}
		if isLarge := h.buffer.Cap() >= chunkSize; isLarge != (size == maxBuffered) {
			t.Errorf("after a file of %d bytes, the buffer has %d", size, h.buffer.Cap())
		}
	}
}
