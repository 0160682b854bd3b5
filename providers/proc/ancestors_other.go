//go:build !linux && !darwin

package proc

// This system shows nothing about other processes.

func findParent(int) int             { return 0 }
func identifyFile(int, int) string   { return "" }
func isPipeToChild(int, string) bool { return false }
func readEnvironBlock(int) []byte    { return nil }
