// Package early catches the signals that end settle from its first moment on. Until the
// runtime passes a signal on, it ends the program without a word, and a third of the
// time until a command begins is the initialisation of packages. This one depends on
// little, so that it is initialised before nearly all others.
package early

import (
	"os"
	"os/signal"
	"syscall"
)

// Signals receives the signals that end settle.
var Signals = make(chan os.Signal, 4)

func init() {
	signals := []os.Signal{syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		signals = append(signals, syscall.SIGHUP)
	}
	signal.Notify(Signals, signals...)
}
