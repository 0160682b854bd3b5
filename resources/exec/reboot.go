package exec

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// checkReboot reports a command that reboots the machine without reboots: true.
// The reboot ends settle before the command ends, so the refresh stays owed and the
// next run reboots again. A command that waits for neither a refresh nor creates has
// nothing to remember.
func (c *command) checkReboot(b *model.Body) {
	waits := b.Has("refreshonly") || b.Has("subscribe") || b.Has("creates")
	if c.reboots || !waits || b.Has("reboots") || !rebootsMachine(c.text.filled) {
		return
	}
	isCertain := immediateReboot().MatchString(c.text.filled) && !b.Has("onlyif") && !b.Has("unless") // a guard may end the loop
	refuseOrWarn(b, isCertain, "command", "the reboot may end settle before the command ends: the next run would reboot again", "add reboots: true")
}

// immediateReboot matches a text that only reboots, without a delay in which the command could end.
var immediateReboot = model.Pattern(`^(?:sudo )?(?:\S*/)?(?:reboot|systemctl reboot|shutdown -r now)$`)

// rebootsMachine reports whether one of the simple commands in a text is a common
// command that reboots the machine.
func rebootsMachine(text string) bool {
	programs := []string{"reboot", "systemctl", "shutdown", "init"}
	if !slices.ContainsFunc(programs, func(name string) bool { return strings.Contains(text, name) }) {
		return false // splitting every command of a large manifest would take longer than this
	}
	isEnd := func(r rune) bool { return strings.ContainsRune("\n;&|(){}", r) }
	return slices.ContainsFunc(strings.FieldsFunc(text, isEnd), func(line string) bool {
		words := strings.Fields(line)
		for len(words) > 1 && slices.Contains([]string{"sudo", "exec", "nohup"}, words[0]) {
			words = words[1:]
		}
		if len(words) == 0 {
			return false
		}
		has := func(arguments ...string) bool {
			return slices.ContainsFunc(words[1:], func(word string) bool { return slices.Contains(arguments, word) })
		}
		switch filepath.Base(words[0]) {
		case "reboot":
			return !has("--help", "-w", "--wtmp-only")
		case "systemctl":
			return has("reboot", "kexec", "soft-reboot")
		case "shutdown":
			return has("-r", "--reboot")
		case "init", "telinit":
			return has("6")
		}
		return false
	})
}
