package kit

import (
	"os"
	"strconv"
	"strings"
	"sync"
)

// Ancestor is an ancestor process of settle. It may still have environment variables that sudo or su dropped.
type Ancestor struct{ PID, Name string }

// ListAncestors returns settle's ancestor processes, parent first. Without /proc it returns only the parent's PID.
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

// Getenv returns a variable from the process's initial environment, or "" if it cannot be read.
func (a Ancestor) Getenv(name string) string {
	environ, _ := os.ReadFile("/proc/" + a.PID + "/environ")
	return findField(environ, "\x00", name+"=")
}

// findField returns the rest of the first field that starts with key, or "".
func findField(text []byte, separator, key string) string {
	_, rest, _ := strings.Cut(separator+string(text), separator+key)
	field, _, _ := strings.Cut(rest, separator)
	return field
}
