package columns

import "testing"

func TestCells(t *testing.T) {
	for text, want := range map[string]int{"": 0, "a\tb": 3, "größe": 5, "→ ↻ …": 5, "設定": 4, "🚀✅": 4, "e\u0301": 1} {
		if got := Cells(text); got != want {
			t.Errorf("%q takes %d cells, want %d", text, got, want)
		}
	}
}
