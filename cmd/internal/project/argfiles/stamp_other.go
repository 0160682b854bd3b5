//go:build !linux

package argfiles

// stamp is always the zero value here, so every file is read.
type stamp struct{}

func readStamp(string) stamp { return stamp{} }
