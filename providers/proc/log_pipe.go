package proc

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// logPipeVariable identifies the standard output of a command if that pipe leads to a log. A redirection inside the
// command replaces the pipe, so a descendant that inherits the variable cannot take other output for a log.
const logPipeVariable = "SETTLE_LOG_PIPE"

// identifyOwnFile is identifyFile for this process, in a form that an environment variable can hold.
func identifyOwnFile(fd int) string { return fmt.Sprintf("%x", identifyFile(os.Getpid(), fd)) }

// withLogPipe returns a copy of env in which logPipeVariable identifies fd.
func withLogPipe(env []string, fd int) []string {
	const prefix = logPipeVariable + "="
	env = slices.DeleteFunc(slices.Clone(env), func(pair string) bool { return strings.HasPrefix(pair, prefix) })
	return append(env, prefix+identifyOwnFile(fd))
}

// IsStdoutLogPipe reports whether standard output is a pipe that an outer settle passes on to a log.
func IsStdoutLogPipe() bool {
	pipe := os.Getenv(logPipeVariable)
	return pipe != "" && pipe == identifyOwnFile(1)
}
