package kit

import (
	"os"
	"strconv"
	"strings"
	"sync"
)

// Ancestor is a process above settle. It may still have a variable that sudo or su has dropped.
type Ancestor struct{ PID, Name string }

// ListAncestors returns the processes above settle, the nearest first. Without /proc it knows only the id of the parent.
var ListAncestors = sync.OnceValue(func() (list []Ancestor) {
	for pid := strconv.Itoa(os.Getppid()); pid != "0" && pid != ""; {
		status, _ := os.ReadFile("/proc/" + pid + "/status")
		list = append(list, Ancestor{pid, findField(status, "\n", "Name:\t")})
		pid = findField(status, "\n", "PPid:\t")
	}
	return list
})

// FindConnection returns the SSH_CONNECTION of the nearest ancestor that has one, because sudo
// drops the variable. It is "" on a system without /proc.
var FindConnection = sync.OnceValue(func() string {
	for _, a := range ListAncestors() {
		if connection := a.Getenv("SSH_CONNECTION"); connection != "" && a.PID != "1" {
			return connection
		}
	}
	return ""
})

// Getenv returns a variable with which the process has started, "" if it cannot be read.
func (a Ancestor) Getenv(name string) string {
	environ, _ := os.ReadFile("/proc/" + a.PID + "/environ")
	return findField(environ, "\x00", name+"=")
}

// findField returns the rest of the first field that begins with a key, or "".
func findField(text []byte, separator, key string) string {
	_, rest, _ := strings.Cut(separator+string(text), separator+key)
	field, _, _ := strings.Cut(rest, separator)
	return field
}
