package joblog

import (
	"bytes"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
)

// LoggingCommands disables the logging commands of Azure Pipelines and TeamCity. These services obey such a command
// anywhere in a line, and have no way to turn that off. It is safe for concurrent use.
type LoggingCommands struct {
	Prefixes []string // see ci.Service

	wasPrinted atomic.Bool
}

// Escape writes the second # of each prefix as \u0023, which keeps the value of a JSON document.
func (l *LoggingCommands) Escape(text []byte) []byte {
	for _, prefix := range l.Prefixes {
		text = escapePrefix(text, prefix)
	}
	return text
}

const bracketPrefix = "##["

// formattingCommand matches a command of Azure such as ##[group]. It needs a plausible name, because random bytes contain
// bracketPrefix every few megabytes.
var formattingCommand = model.Pattern(`##(\[[A-Za-z][\w.-]{3,31}[ \]])`)

// escapeData is Escape for a task's standard output. It leaves ##[ as it is unless a name follows. l may be nil.
func (l *LoggingCommands) escapeData(text []byte) []byte {
	if l == nil {
		return text
	}
	size := len(text)
	for _, prefix := range l.Prefixes {
		switch {
		case !bytes.Contains(text, []byte(prefix)):
		case prefix == bracketPrefix:
			text = formattingCommand().ReplaceAll(text, []byte(`#\u0023$1`))
		default:
			text = escapePrefix(text, prefix)
		}
	}
	if len(text) != size {
		l.wasPrinted.Store(true)
	}
	return text
}

func escapePrefix(text []byte, prefix string) []byte {
	return bytes.ReplaceAll(text, []byte(prefix), []byte(`#\u0023`+prefix[2:]))
}

// WasPrinted reports whether the printed output of a command had a logging command. A diff or a command line does not
// count, because it is not meant for the service. l may be nil.
func (l *LoggingCommands) WasPrinted() bool { return l != nil && l.wasPrinted.Load() }

// watch records whether the output of a command has a logging command. l may be nil.
func (l *LoggingCommands) watch(output string) {
	if l != nil && slices.ContainsFunc(l.Prefixes, func(prefix string) bool { return strings.Contains(output, prefix) }) {
		l.wasPrinted.Store(true)
	}
}
