package undo

import "testing"

func TestOnlyIncludesTheRemovalsOfAResource(t *testing.T) {
	removal := &step{ID: "authorized_key#one (kim SHA256:abc)", IsRemoval: true}
	for only, want := range map[string]bool{
		removal.ID:           true,
		"authorized_key#one": true,
		"one":                true,
		"user#one":           false,
		"kim":                false,
	} {
		order := Order{Only: []string{only}}
		if got := order.includes(removal); got != want {
			t.Errorf("--only %s includes the removal: %t, want %t", only, got, want)
		}
	}
}
