package system

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// ListListeners returns all listening TCP addresses, each mapped to whether process pid has it open. The map is empty if
// /proc/net is unavailable.
func ListListeners(pid int) map[netip.AddrPort]bool {
	const listening, inode = "0A", 9
	held, found := map[string]bool{}, map[netip.AddrPort]bool{}
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is valid
	for _, file := range files {
		target, _ := os.Readlink(file) // the descriptor may have been closed
		held[target] = true
	}
	for _, table := range []string{"tcp", "tcp6"} {
		text, _ := os.ReadFile("/proc/net/" + table)
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) > inode && f[3] == listening {
				address := parseListener(f[1])
				found[address] = found[address] || held["socket:["+f[inode]+"]"]
			}
		}
	}
	return found
}

// parseListener parses an address from /proc/net/tcp, which consists of hexadecimal words in native byte order.
func parseListener(text string) netip.AddrPort {
	const digits = 8
	host, port, _ := strings.Cut(text, ":")
	var raw []byte
	for ; len(host) >= digits; host = host[digits:] {
		word, _ := strconv.ParseUint(host[:digits], 16, 32)
		raw = binary.NativeEndian.AppendUint32(raw, uint32(word))
	}
	address, _ := netip.AddrFromSlice(raw)
	number, _ := strconv.ParseUint(port, 16, 16)
	return netip.AddrPortFrom(address, uint16(number))
}
