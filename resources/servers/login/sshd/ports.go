package sshd

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// ListAddresses returns the listen addresses for which the configuration in dir sets a port explicitly. For a host name,
// only the port is filled in.
func ListAddresses(dir string) (list []netip.AddrPort) {
	return listAddresses(Read(dir+"/sshd_config", dir))
}

func listAddresses(settings Config) (list []netip.AddrPort) {
	values := map[string][]string{}
	for _, s := range settings {
		values[s.Key] = append(values[s.Key], s.words[0])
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

// splitListenAddress splits a ListenAddress value into host and ports. If the value has no port, it returns the general
// ports.
func splitListenAddress(value string, general []string) (host string, ports []string) {
	host, port, err := net.SplitHostPort(value)
	if err != nil {
		return strings.Trim(value, "[]"), general
	}
	return host, []string{port}
}

// CheckListenAddresses returns an error if sshd would listen only on addresses that the host does not have. sshd -t does
// not detect that.
func (c Config) CheckListenAddresses() (lacking error) {
	for _, s := range c {
		if s.Key != "listenaddress" {
			continue
		}
		host, _ := splitListenAddress(s.words[0], nil)
		address := net.ParseIP(host) // nil for a name
		if address.IsLoopback() {    // unreachable for admins, but may be intended
			continue
		}
		own, _ := net.InterfaceAddrs() // on error, assume the address is valid
		isOwn := func(a net.Addr) bool { return strings.HasPrefix(a.String(), address.String()+"/") }
		if own == nil || !address.IsGlobalUnicast() || slices.ContainsFunc(own, isOwn) {
			return nil
		}
		lacking = fmt.Errorf("ListenAddress %s in sshd_config is no address of this machine", host)
	}
	return lacking
}

// HasPort reports whether sshd is configured to listen on port.
func (c Config) HasPort(port string) bool {
	settings := c
	if !slices.ContainsFunc(settings, func(s Line) bool { return s.Key == "port" }) {
		settings = append(slices.Clip(settings), Line{Key: "port", words: []string{"22"}})
	}
	return slices.ContainsFunc(listAddresses(settings), func(a netip.AddrPort) bool { return strconv.Itoa(int(a.Port())) == port })
}
