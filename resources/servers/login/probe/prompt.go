package probe

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// sudo is killed when it prompts for a password. On EOF, PAM would count a failed attempt, and pam_faillock could lock the
// admin out.

const prompt = "settle-access-prompt"

// promptWatch collects a command's output, and calls onPrompt once when the sudo prompt appears.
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

// killSudo kills every sudo process that descends from ancestor.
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
