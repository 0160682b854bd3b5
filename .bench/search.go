//go:build unix

package main

import "path/filepath"

const byGrep = "grep"

// searchManual is a search of the manual for one word. grep reads the same pages from the checkout.
func searchManual(l *lab, _ int) ([]program, error) {
	const word = "refreshonly"
	pages := filepath.Join(l.root, "cmd", "settle", "docs")
	return []program{
		{name: byGrep, argv: []string{"/bin/grep", "-ri", "--include=*.md", word, pages}, want: word},
		{name: settled, argv: []string{l.settle, "help", "--search", word}, want: word},
	}, nil
}
