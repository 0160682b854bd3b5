package server

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
)

func TestPassSite(t *testing.T) {
	const order, next = `{"site_size":10}` + "\n", `{"site_size":4}` + "\nnext"
	for _, tt := range []struct {
		name    string
		input   string // follows the first order
		ending  error  // of the connection, after input
		reads   int64  // the receiver closes the archive after so many bytes
		want    string
		wantErr error
		hasNext bool
	}{
		{name: "whole archive", input: "0123456789" + next, ending: io.EOF, reads: 99, want: "0123456789", hasNext: true},
		{name: "receiver stops early", input: "0123456789" + next, ending: io.EOF, reads: 3, want: "012", hasNext: true},
		{name: "receiver reads nothing", input: "0123456789" + next, ending: io.EOF, hasNext: true},
		{name: "cut before the archive", ending: io.EOF, reads: 99, wantErr: ErrClosed},
		{name: "cut in the archive", input: "01234", ending: io.EOF, reads: 99, want: "01234", wantErr: ErrClosed},
		{name: "read error in the archive", input: "01234", ending: io.ErrClosedPipe, reads: 99, want: "01234", wantErr: ErrClosed},
		{name: "cut after the receiver has stopped", input: "01234", ending: io.EOF, reads: 3, want: "012"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // fails if a goroutine stays blocked
				in := io.MultiReader(strings.NewReader(order+tt.input), iotest.ErrReader(tt.ending))
				link := Open(iotest.OneByteReader(in), io.Discard, nil)
				defer close(link.current.Load().lines) // ends the goroutine that writes
				if got, err := receiveSite(link, tt.reads); got != tt.want || !errors.Is(err, tt.wantErr) {
					t.Errorf("the archive is %q, with the error %v", got, err)
				}
				if tt.hasNext {
					if got, err := receiveSite(link, 99); got != "next" || err != nil {
						t.Errorf("the next order has the archive %q, with the error %v", got, err)
					}
				}
				if o, err := link.Receive(); !errors.Is(err, ErrClosed) {
					t.Errorf("after the end of the connection, Receive returns %+v and %v", o, err)
				}
			})
		})
	}
}

// receiveSite waits for an order, reads at most limit bytes of its archive, and closes the archive.
func receiveSite(link *Link, limit int64) (string, error) {
	o, err := link.Receive()
	if err != nil {
		return "", err
	}
	defer o.Site.Close()
	data, err := io.ReadAll(io.LimitReader(o.Site, limit))
	return string(data), err
}
