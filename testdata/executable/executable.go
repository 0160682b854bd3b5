// Package executable writes the programs that tests start.
package executable

import (
	"os"
	"syscall"
)

// Write is os.WriteFile for a file that a test starts afterwards.
//
// A child that a parallel test forks during the write inherits the open file until its
// exec. Linux refuses to start the program for so long, with "text file busy"
// (golang/go#22315). So Write keeps other goroutines from forking.
func Write(path string, content []byte, mode os.FileMode) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return os.WriteFile(path, content, mode)
}
