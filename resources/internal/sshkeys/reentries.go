package sshkeys

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// ListReentries returns the keys that an account gains when its authorized_keys changes from present to next.
func ListReentries(account, present, next string) (reentries []model.Reentry) {
	var known []string
	for _, line := range Lines(present) {
		known = append(known, KeyOf(line))
	}
	for _, line := range Lines(next) {
		_, withoutOptions := cutOptions(line)
		described, err := Describe(withoutOptions)
		if err != nil || slices.Contains(known, KeyOf(line)) {
			continue
		}
		known = append(known, KeyOf(line))
		words := splitWords(described)
		reentries = append(reentries, model.Reentry{Account: account, Key: words[1], Comment: strings.Join(words[2:], " ")})
	}
	return reentries
}
