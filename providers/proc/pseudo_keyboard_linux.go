package proc

import (
	"bytes"
	"sync/atomic"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// inputCapacity is how many bytes fit into the input of a terminal. It drops further bytes without an error.
const inputCapacity = 4095

// isRelaying is set while a keyboard has settle's terminal in raw mode.
var isRelaying atomic.Bool

// IsRelaying reports whether settle's terminal is in raw mode because a command runs on a pseudo-terminal. The command's output
// has its carriage returns, and settle's own lines need them added.
func IsRelaying() bool { return isRelaying.Load() }

// keyboard reads the keys of settle's terminal. In raw mode, that terminal neither echoes nor interprets them, so only the mode of
// the pseudo-terminal counts.
type keyboard struct {
	saved    unix.Termios // the mode to restore
	isClosed bool
}

// findKeyboard returns nil unless all standard streams are the terminal on which settle is the foreground job. If a stream leads
// elsewhere, or the terminal is not in line mode, another program such as a pager may be reading the keys.
func findKeyboard() *keyboard {
	var streams [3]unix.Stat_t
	for fd := range streams {
		if unix.Fstat(fd, &streams[fd]) != nil || streams[fd].Rdev != streams[0].Rdev {
			return nil
		}
	}
	mode, err := unix.IoctlGetTermios(unix.Stdin, getTermios)
	if err != nil || mode.Lflag&unix.ICANON == 0 || !IsInForeground() {
		return nil
	}
	return &keyboard{saved: *mode}
}

func setMode(fd int, mode unix.Termios) {
	_ = unix.IoctlSetTermios(fd, setTermios, &mode) // the terminal may be closed
}

func withoutEcho(mode unix.Termios) unix.Termios {
	mode.Lflag &^= unix.ECHO | unix.ECHONL
	return mode
}

func makeRaw(mode unix.Termios) unix.Termios {
	mode.Iflag &^= unix.BRKINT | unix.ISTRIP | unix.INLCR | unix.IGNCR | unix.ICRNL | unix.IXON
	mode.Oflag &^= unix.OPOST
	mode.Lflag &^= unix.ICANON | unix.ISIG | unix.IEXTEN
	mode.Cc[unix.VMIN], mode.Cc[unix.VTIME] = 1, 0
	return withoutEcho(mode)
}

// attach sets raw mode, unless settle is a background job.
func (k *keyboard) attach() {
	isInForeground := IsInForeground()
	isRelaying.Store(isInForeground)
	if isInForeground {
		setMode(unix.Stdin, makeRaw(k.saved))
	}
}

// detach restores the mode. It puts unread back into the terminal's input, for the next command or the shell, and returns the
// keys that the terminal has refused. Since Linux 6.2, the setting dev.tty.legacy_tiocsti can make it refuse all keys.
func (k *keyboard) detach(unread []byte) (refused []byte) {
	defer isRelaying.Store(false)
	if !IsRelaying() || !IsInForeground() {
		return unread
	}
	defer setMode(unix.Stdin, k.saved)
	unread = append(unread, k.read()...)
	if len(unread) > inputCapacity {
		return unread
	}
	setMode(unix.Stdin, withoutEcho(k.saved))
	for i := range unread {
		if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(unix.Stdin), unix.TIOCSTI, uintptr(unsafe.Pointer(&unread[i]))); errno != 0 {
			return unread[i:]
		}
	}
	return nil
}

// read returns the keys that wait in raw mode. It does not block.
func (k *keyboard) read() []byte {
	if !IsInForeground() { // a read would stop settle
		isRelaying.Store(false)
		return nil
	}
	keys := readWaiting(unix.Stdin)
	k.isClosed = len(keys) == 0 && peek(unix.Stdin)&^pollIn != 0
	return keys
}

// takeTypedAhead sets raw mode, and returns the keys that the terminal has already echoed.
func (k *keyboard) takeTypedAhead() []byte {
	k.attach()
	return restoreEOF(k.read(), &k.saved)
}

// readWaiting returns the input of a terminal that is not in line mode. It does not block.
func readWaiting(fd int) (keys []byte) {
	for peek(fd) == pollIn {
		buffer := make([]byte, countPending(fd))
		n, _ := syscall.Read(fd, buffer)
		if n <= 0 {
			break
		}
		keys = append(keys, buffer[:n]...)
	}
	return keys
}

// restoreEOF repairs keys that were typed in line mode and read in raw mode. In line mode, Linux stores Ctrl-D as a null byte.
func restoreEOF(keys []byte, mode *unix.Termios) []byte {
	return bytes.ReplaceAll(keys, []byte{0}, []byte{mode.Cc[unix.VEOF]})
}
