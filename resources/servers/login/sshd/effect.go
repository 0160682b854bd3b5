package sshd

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// A setting is in effect if moving its line to the top of the configuration adds nothing to the output of sshd -T. That way
// sshd itself decides which spellings are equivalent and which keywords accumulate.

// Declaration is the part of sshd's configuration that one resource manages.
type Declaration struct {
	File     string
	Text     *string // nil for the whole file
	IsPlaced bool    // the resource sets `insert_after`
}

// IsOfThisMachine reports whether the file configures the host's sshd, rather than one in a chroot or image.
func (d Declaration) IsOfThisMachine() bool { return strings.HasPrefix(d.File, ConfigFile) }

// listGeneral returns the declared settings that are meant for all connections, as they appear in the file.
func (d Declaration) listGeneral(all Config) (general Config) {
	written := selectOwn(all, d.File, nil)
	if len(written) == 0 { // sshd does not read the file
		written = selectOwn(Read(d.File, Dir), d.File, nil)
	}
	for _, own := range selectOwn(written, d.File, d.Text) {
		at := slices.IndexFunc(written, func(s Line) bool { return s.Key == own.Key && slices.Equal(s.words, own.words) })
		if at < 0 || own.match != nil {
			continue
		}
		isIndented := strings.TrimLeft(own.line, " \t") != own.line
		mayBeForBlock := d.IsPlaced || isIndented
		if written[at].match == nil || !mayBeForBlock {
			general = append(general, written[at])
		}
	}
	return general
}

// FindIneffective returns messages about declared settings that sshd does not apply, except those that FindOverrides reports.
// It starts sshd only for a line that is in an unread file, below a Match line, or after another value in its own file.
func (d Declaration) FindIneffective(ctx context.Context, env *kit.Env) (notes []string) {
	all := ReadOwn()
	general := slices.DeleteFunc(d.listGeneral(all), func(s Line) bool {
		winner := findWinner(all, s)
		if winner == "" {
			return s.match == nil && isRead(all, s.file)
		}
		return winner != d.File || d.Text != nil
	})
	if len(general) == 0 {
		return nil
	}
	other := newVariants(ctx, env)
	if other == nil {
		return nil
	}
	var causes []string
	names := map[string][]string{}
	for _, s := range general {
		cause := explainIneffective(all, s)
		if slices.Contains(names[cause], s.name) || !other.differsWith(ctx, s.line) {
			continue
		}
		if names[cause] == nil {
			causes = append(causes, cause)
		}
		names[cause] = append(names[cause], s.name)
	}
	for _, cause := range causes {
		notes = append(notes, fmt.Sprintf("sshd -T does not show the declared %s: %s", model.ListPaths(names[cause]), cause))
	}
	return notes
}

// isRead reports whether the configuration includes a line of file.
func isRead(all Config, file string) bool {
	return slices.ContainsFunc(all, func(read Line) bool { return read.file == file })
}

// explainIneffective returns the likely reason why sshd ignores a line, and a fix. It is used only for the message.
func explainIneffective(all Config, s Line) string {
	switch {
	case !isRead(all, s.file):
		return "no Include in " + ConfigFile + " matches this file; the usual one is Include " + ConfigFile + ".d/*.conf, in the first line"
	case s.match != nil:
		return "the text stands below Match " + strings.Join(s.match, " ") + "; move it above the first Match, or indent it if it is meant for that block"
	}
	return "sshd takes the first value of a keyword; remove the earlier line"
}

// variants compares the effective settings of modified sshd configurations with the current one.
type variants struct {
	env     *kit.Env
	flags   []string
	config  string
	present []string // the lines that sshd prints for config
}

// newVariants returns nil if sshd cannot print its settings. The comparison is then skipped, as for a stopped sshd
// before OpenSSH 9.3, which lacks /run/sshd.
func newVariants(ctx context.Context, env *kit.Env) *variants {
	config, err := os.ReadFile(ConfigFile)
	if err != nil {
		return nil
	}
	// -G (OpenSSH 9.3) prints the same as -T, but does not need /run/sshd, which is missing under socket activation. Match
	// LocalPort needs a port, but not every sshd accepts -C with -G. Port 1 should match no block.
	for _, flags := range [][]string{{"-G"}, {"-G", "-C", "lport=1"}, {"-T", "-C", "lport=1"}} {
		p := &variants{env: env, flags: flags, config: string(config)}
		p.present = p.listSettings(ctx, p.config)
		if p.present != nil {
			return p
		}
	}
	return nil
}

// differsWith reports whether prepending line to the configuration would change a setting. It returns false if sshd rejects
// the result.
func (p *variants) differsWith(ctx context.Context, line string) bool {
	isNew := func(setting string) bool { return !slices.Contains(p.present, setting) }
	return slices.ContainsFunc(p.listSettings(ctx, line+"\n"+p.config), isNew)
}

func (p *variants) listSettings(ctx context.Context, config string) []string {
	cmd := p.env.System(append([]string{"/usr/sbin/sshd", "-f", "/dev/stdin"}, p.flags...)) // stdin, since -o could expose a secret in the process list
	cmd.Stdin, cmd.Reply, cmd.Timeout = []byte(config), model.MaxReply, queryLimit
	exit, err := proc.Run(ctx, cmd)
	if err != nil || exit.Code != 0 {
		return nil
	}
	return slices.Collect(strings.Lines(string(exit.Reply)))
}

// ListListenAddresses returns the declared ListenAddress values, except host names. A missing port is 0.
func (d Declaration) ListListenAddresses() (list []netip.AddrPort) {
	for _, s := range d.listGeneral(ReadOwn()) {
		if s.Key != "listenaddress" {
			continue
		}
		host, ports := splitListenAddress(s.words[0], []string{"0"})
		port, _ := strconv.ParseUint(ports[0], 10, 16) // a service name yields port 0
		if address, err := netip.ParseAddr(host); err == nil {
			list = append(list, netip.AddrPortFrom(address, uint16(port)))
		}
	}
	return list
}

// Declares reports whether d sets any of the lower-case keywords. all is the complete configuration.
func (d Declaration) Declares(all Config, keywords ...string) bool {
	return slices.ContainsFunc(selectOwn(all, d.File, d.Text), func(s Line) bool { return slices.Contains(keywords, s.Key) })
}
