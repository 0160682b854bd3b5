package proc

import (
	"bytes"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// maxAncestors ends the search if reused process ids form a loop.
const maxAncestors = 256

// streams identifies the standard output and standard error of a process. A field is "" if the system does not show it.
type streams struct{ stdout, stderr string }

func readStreams(pid int) streams { return streams{identifyFile(pid, 1), identifyFile(pid, 2)} }

// isPseudoTerminal reports whether file, a result of identifyFile, is a pseudo-terminal of Linux.
func isPseudoTerminal(file string) bool { return strings.HasPrefix(file, "/dev/pts/") }

// listAncestors returns the ids of settle's visible ancestors, the parent first.
func listAncestors() (pids []int) {
	for pid := findParent(os.Getpid()); pid > 0 && len(pids) < maxAncestors; pid = findParent(pid) {
		pids = append(pids, pid)
	}
	return pids
}

// IsAncestor reports whether p is a visible ancestor of settle.
func IsAncestor(p model.Process) bool { return slices.Contains(listAncestors(), p.PID) && Alive(p) }

// HasOwnStdout reports whether an ancestor has settle's standard error, but another standard output. That is so in a
// shell pipeline and in a command substitution.
func HasOwnStdout() bool {
	own := readStreams(os.Getpid())
	return own.stderr != "" && slices.ContainsFunc(listAncestors(), func(pid int) bool {
		other := readStreams(pid)
		return other.stderr == own.stderr && other.stdout != own.stdout
	})
}

// IsStderrRedirectedBelow finds the topmost ancestor that was started with settle's value of an environment variable.
// It reports whether settle's standard error is neither of that process's two outputs, or is a pipe to a child of that
// process. Without such an ancestor, or if the system does not show its outputs, it reports false. It also reports false
// if SUDO_USER is set and that process's standard error and settle's are both pseudo-terminals, because sudo relays a
// terminal through a new one.
func IsStderrRedirectedBelow(variable string) bool {
	value := os.Getenv(variable)
	if value == "" {
		return false
	}
	entry, own := []byte("\x00"+variable+"="+value+"\x00"), identifyFile(os.Getpid(), 2)
	for _, pid := range slices.Backward(listAncestors()) {
		if bytes.Contains(append([]byte{0}, readEnvironBlock(pid)...), entry) {
			top := readStreams(pid)
			if os.Getenv("SUDO_USER") != "" && isPseudoTerminal(top.stderr) && isPseudoTerminal(own) {
				return false
			}
			isOther := top != streams{} && !slices.Contains([]string{top.stdout, top.stderr}, own)
			return isOther || isPipeToChild(pid, own)
		}
	}
	return false
}
