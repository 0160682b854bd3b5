package passwd

import (
	"fmt"
	"net"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// ListSSHDAddresses returns the addresses whose port the configuration of sshd in dir names. That of a host name has only its port.
func ListSSHDAddresses(dir string) (list []netip.AddrPort) {
	return listAddresses(readSSHD(dir+"/sshd_config", dir))
}

func listAddresses(settings []sshdSetting) (list []netip.AddrPort) {
	values := map[string][]string{}
	for _, s := range settings {
		values[s.key] = append(values[s.key], s.words[0])
	}
	if values["listenaddress"] == nil {
		values["listenaddress"] = []string{"::"}
	}
	for _, value := range values["listenaddress"] {
		host, ports := splitListenAddress(value, values["port"])
		address, _ := netip.ParseAddr(host)
		for _, port := range ports {
			if number, err := strconv.ParseUint(port, 10, 16); err == nil {
				list = append(list, netip.AddrPortFrom(address, uint16(number)))
			}
		}
	}
	return list
}

// splitListenAddress returns the host of a ListenAddress, with its own port or else the general ones.
func splitListenAddress(value string, general []string) (host string, ports []string) {
	host, port, err := net.SplitHostPort(value)
	if err != nil {
		return strings.Trim(value, "[]"), general
	}
	return host, []string{port}
}

// checkListenAddresses returns an error when sshd is to listen only on addresses that the machine lacks. sshd -t accepts that.
func checkListenAddresses(settings []sshdSetting) (lacking error) {
	for _, s := range settings {
		if s.key != "listenaddress" {
			continue
		}
		host, _ := splitListenAddress(s.words[0], nil)
		address := net.ParseIP(host) // nil for a name
		if address.IsLoopback() {    // it lets no admin in, but may be all that is meant
			continue
		}
		own, _ := net.InterfaceAddrs() // without them, nothing is known to be wrong
		isOwn := func(a net.Addr) bool { return strings.HasPrefix(a.String(), address.String()+"/") }
		if own == nil || !address.IsGlobalUnicast() || slices.ContainsFunc(own, isOwn) {
			return nil
		}
		lacking = fmt.Errorf("ListenAddress %s in sshd_config is no address of this machine", host)
	}
	return lacking
}

// accumulates matches the keywords of which sshd takes every line.
var accumulates = model.Pattern(`^(port|listenaddress|hostkey|hostcertificate|acceptenv|(allow|deny)(users|groups))$`)

// synonyms has the former words of sshd, each with the present one.
var synonyms = strings.NewReplacer("challengeresponseauthentication", "kbdinteractiveauthentication", "without-password", "prohibit-password")

// subject returns what a setting decides, and value how.
func (s sshdSetting) subject() string {
	if s.key == "subsystem" {
		return s.key + " " + s.words[0]
	}
	return synonyms.Replace(s.key)
}

func (s sshdSetting) value() string {
	return synonyms.Replace(strings.ToLower(strings.Join(s.words, " ")))
}

// foreseeSSHD returns the files of sshd in dir that a plan changes, and nil when it does not know one.
func foreseeSSHD(dir string, ahead *model.Foresight) formerPaths {
	left := formerPaths{}
	for _, o := range ahead.ListBelow(dir) {
		switch {
		case o.Unknown && model.FindGrantor(o.Name) != "":
			return nil
		case o.Absent:
			left[o.Name] = model.Description{}
		case o.Content != nil && model.FindGrantor(o.Name) != "":
			content, _ := o.Content() // its resource reports the error
			left[o.Name] = kit.DescribeContent(content)
		}
	}
	return left
}

// FindOverrides names the settings of a file of sshd that have no effect, each with the file that wins. With a
// text, only the settings in that part of the file count. ahead is what a plan will leave, and nil after an apply.
func FindOverrides(file string, text *string, ahead *model.Foresight) (findings []string) {
	dir := strings.TrimSuffix(path.Dir(file), "/sshd_config.d")
	left := foreseeSSHD(dir, ahead)
	if left == nil {
		return nil
	}
	all := left.readSSHD(dir+"/sshd_config", dir, nil, 0)
	for _, s := range selectOwn(all, file, text) {
		winner := findWinner(all, s)
		if winner != "" && (winner != file || text != nil) {
			findings = append(findings, fmt.Sprintf("sshd ignores this %s, because it first reads another value in %s: change it there, or set it earlier", s.name, winner))
		}
	}
	return slices.Compact(findings)
}

// ListOwnPorts returns the values of Port that sshd reads in a file now. With a text, only those that it has too.
func ListOwnPorts(file string, text *string) (ports []uint16) {
	all := readSSHD("/etc/ssh/sshd_config", "/etc/ssh")
	for _, s := range selectOwn(all, file, text) {
		isWritten := slices.ContainsFunc(all, func(o sshdSetting) bool { return o.file == file && o.key == s.key && o.value() == s.value() })
		number, err := strconv.ParseUint(s.words[0], 10, 16)
		if s.key == "port" && isWritten && err == nil {
			ports = append(ports, uint16(number))
		}
	}
	return ports
}

// selectOwn returns the settings of a file, or those of a text that is a part of it.
func selectOwn(all []sshdSetting, file string, text *string) []sshdSetting {
	if text != nil {
		all = formerPaths{file: kit.DescribeContent(*text)}.readSSHD(file, path.Dir(file), nil, 0)
	}
	return slices.DeleteFunc(slices.Clone(all), func(s sshdSetting) bool { return s.file != file })
}

// findWinner returns the file with the value that overrides a setting in each place where its file has it, else "".
// A Match block is an exception that is meant, so it competes only with blocks of the same criteria.
func findWinner(all []sshdSetting, own sshdSetting) (file string) {
	for _, s := range all {
		if s.file != own.file || s.key != own.key || s.value() != own.value() || accumulates().MatchString(s.key) {
			continue
		}
		competes := func(o sshdSetting) bool {
			return o.subject() == s.subject() && strings.EqualFold(strings.Join(o.match, " "), strings.Join(s.match, " "))
		}
		at := slices.IndexFunc(all, func(o sshdSetting) bool { return competes(o) && o.isForAll })
		if at < 0 {
			at = slices.IndexFunc(all, competes)
		}
		if all[at].value() == s.value() {
			return ""
		}
		file = all[at].file
	}
	return file
}
