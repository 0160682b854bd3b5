package sshkeys

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// ListReentries returns the keys that an account gains when its authorized_keys changes from present to next.
// A key that is restricted by options counts too if these options change.
func ListReentries(account, present, next string) (reentries []model.Reentry) {
	type entry struct{ key, options string }
	known := map[entry]bool{}
	for _, line := range Lines(present) {
		options, _ := cutOptions(line)
		known[entry{KeyOf(line), options}] = true
	}
	for _, line := range Lines(next) {
		options, withoutOptions := cutOptions(line)
		unrestricted := entry{key: KeyOf(line)}
		described, err := Describe(withoutOptions)
		if err != nil || known[unrestricted] || known[entry{unrestricted.key, options}] {
			continue
		}
		known[unrestricted] = true // list each key once
		words := splitWords(described)
		reentries = append(reentries, model.Reentry{Account: account, Key: words[1], Comment: strings.Join(words[2:], " ")})
	}
	return reentries
}
