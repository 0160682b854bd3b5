package probe

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// A sudo that asks for a password is killed at its prompt. If its input ended, PAM would count a wrong password,
// and pam_faillock would lock the admin out.

const prompt = "settle-access-prompt"

// promptWatch collects the output of a command, and calls a function once when that has the prompt.
type promptWatch struct {
	mutex    sync.Mutex
	text     strings.Builder
	onPrompt func()
}

func (w *promptWatch) Write(more []byte) (int, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.text.Write(more)
	if w.onPrompt != nil && strings.Contains(w.text.String(), prompt) {
		w.onPrompt()
		w.onPrompt = nil
	}
	return len(more), nil
}

// processStatus matches the start of /proc/PID/stat, with the pid, the name and the parent.
var processStatus = model.Pattern(`(?s)^(\d+) \((.*)\) \S (\d+) `)

// killSudo ends each sudo that descends from a process.
func killSudo(ancestor int) {
	children, names := map[int][]int{}, map[int]string{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, file := range files {
		text, _ := os.ReadFile(file) // the process may have ended
		if found := processStatus().FindStringSubmatch(string(text)); found != nil {
			pid, _ := strconv.Atoi(found[1]) // both are numbers
			parent, _ := strconv.Atoi(found[3])
			children[parent], names[pid] = append(children[parent], pid), found[2]
		}
	}
	for open := children[ancestor]; len(open) > 0; open = open[1:] {
		pid := open[0]
		open = append(open, children[pid]...)
		if names[pid] != "sudo" {
			continue
		}
		if process, err := os.FindProcess(pid); err == nil {
			_ = process.Kill() // it may have ended
		}
	}
}
