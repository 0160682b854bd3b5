package columns

import "testing"

func TestLongLinesAreWrappedAtSpaces(t *testing.T) {
	const text = "replace app.conf: permission denied"
	for _, tt := range []struct {
		start, indent, columns int
		want                   string
	}{
		{0, 4, 0, text},
		{0, 4, 35, text},
		{0, 4, 34, "replace app.conf: permission\n    denied"},
		{10, 2, 30, "replace app.conf:\n  permission denied"},
		{0, 20, 30, text}, // too narrow
	} {
		if got := Wrap(text, tt.start, tt.indent, tt.columns); got != tt.want {
			t.Errorf("%+v: %q", tt, got)
		}
	}
}

func TestWordTooLongForItsColumnBeginsFurtherLeft(t *testing.T) {
	got := Wrap("by file#/etc/nginx/conf.d/hello.conf again", 12, 12, 40)
	if want := "by\n    file#/etc/nginx/conf.d/hello.conf\n            again"; got != want {
		t.Errorf("%q", got)
	}
}
