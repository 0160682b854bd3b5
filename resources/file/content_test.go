package file

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestComparisonOfTwoContents(t *testing.T) {
	block, errDisk := strings.Repeat("x", blockSize), errors.New("input/output error")
	for _, row := range []struct {
		name   string
		other  io.Reader
		isSame bool
		err    error
	}{
		{"equal over several blocks", strings.NewReader(block + "a"), true, nil},
		{"a difference in the last block", strings.NewReader(block + "b"), false, nil},
		{"the shorter content ends at a block boundary", strings.NewReader(block), false, nil},
		{"a read error is not the end of the file", io.MultiReader(strings.NewReader(block+"a"), iotest.ErrReader(errDisk)), false, errDisk},
	} {
		if isSame, err := sameBytes(t.Context(), strings.NewReader(block+"a"), row.other); isSame != row.isSame || !errors.Is(err, row.err) {
			t.Errorf("%s: same: %v, error %v", row.name, isSame, err)
		}
	}
}
