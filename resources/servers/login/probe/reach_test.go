package probe

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
)

// These tables only compute with addresses and rules. They open no connection.

func parseAddresses(text string) (addresses []netip.Addr) {
	for word := range strings.FieldsSeq(text) {
		addresses = append(addresses, netip.MustParseAddr(word))
	}
	return addresses
}

func TestWhichDoorsAClientReaches(t *testing.T) {
	for _, c := range []struct {
		name, client, listens string
		isStranger            bool
		want                  string // "" for a refusal
	}{
		{"each address of the device", "203.0.113.9", "0.0.0.0:22", false, "192.0.2.1:22 10.0.0.1:22"},
		{"none of the other version of IP", "203.0.113.9", "[::]:22", false, ""},
		{"no loopback from outside", "203.0.113.9", "127.0.0.1:22", false, ""},
		{"loopback from the machine", "127.0.0.1", "127.0.0.1:22", false, "127.0.0.1:22"},
		{"no address that the machine lacks", "203.0.113.9", "192.0.2.7:22", false, ""},
		{"an admin reaches the address of a VPN", "203.0.113.9", "10.8.0.1:22", false, "10.8.0.1:22"},
		{"a stranger does not", "203.0.113.9", "10.8.0.1:22", true, ""},
		{"nor that of Tailscale", "203.0.113.9", "100.64.0.1:22", true, ""},
		{"but a private one of the own device", "203.0.113.9", "10.0.0.1:22", true, "10.0.0.1:22"},
		{"and a public one of another device", "203.0.113.9", "192.0.2.2:22", true, "192.0.2.2:22"},
	} {
		r := route{
			client: netip.MustParseAddr(c.client), servers: parseAddresses("192.0.2.1 10.0.0.1"),
			own: parseAddresses("127.0.0.1 192.0.2.1 192.0.2.2 10.0.0.1 10.8.0.1 100.64.0.1"),
		}
		if c.isStranger {
			r = r.dropInner()
		}
		doors, err := r.listDoors([]door{{at: netip.MustParseAddrPort(c.listens)}})
		var names []string
		for _, d := range doors {
			names = append(names, d.at.String())
		}
		if got := strings.Join(names, " "); got != c.want || isRefusal(err) != (c.want == "") {
			t.Errorf("%s: got %q and %v, want %q", c.name, got, err, c.want)
		}
	}
}

func TestTheClientOfANetwork(t *testing.T) {
	for _, c := range []struct{ name, network, avoided, want string }{
		{"an address is its own client", "203.0.113.9", "", "203.0.113.9 true"},
		{"also that of the machine", "127.0.0.1", "", "127.0.0.1 true"},
		{"the first address names the network", "203.0.113.0/24", "", "203.0.113.1 true"},
		{"unless it has only two", "203.0.113.8/31", "", "203.0.113.8 true"},
		{"the machine is no client of a network", "127.0.0.0/30", "", "127.0.0.2 true"},
		{"a stranger is none of the admins", "203.0.113.0/24", "203.0.113.0/25 203.0.113.128", "203.0.113.129 true"},
		{"a large network is passed at once", "2001:db8::/32", "2001:db8::/33", "2001:db8:8000:: true"},
		{"the admins have the whole network", "203.0.113.0/24", "203.0.0.0/16", "invalid IP false"},
	} {
		if got := fmt.Sprint(chooseClient(c.network, strings.Fields(c.avoided))); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestWhichRulesOpenSSHDToSomeAddresses(t *testing.T) {
	const narrow = "-A INPUT -s 192.0.2.1/32 -p tcp --dport 22 -j ACCEPT"
	for _, c := range []struct{ name, rule, want string }{
		{"a rule of iptables", narrow, narrow},
		{"one of nft, without its counter", "\tip saddr 192.0.2.1 tcp dport { 80, 22 } counter packets 3 bytes 9 accept", "ip saddr 192.0.2.1 tcp dport { 80, 22 } accept"},
		{"a rule for all addresses", "-A INPUT -p tcp --dport 22 -j ACCEPT", ""},
		{"another port", "-A INPUT -s 192.0.2.1/32 -p tcp --dport 2222 -j ACCEPT", ""},
		{"a ban", "-A INPUT -s 192.0.2.1/32 -p tcp --dport 22 -j DROP", ""},
	} {
		found := selectNarrow([]ruleset{{text: c.rule + "\n"}}, func(port string) bool { return port == "22" })
		if got := strings.Join(found, "\n"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestWhichRuleHasAcceptedAConnection(t *testing.T) {
	const counted = " counter packets 1 bytes 60 accept\n"
	for _, c := range []struct{ name, rules, want string }{
		{"the first with a packet", "[0:0] -A INPUT -i lo -j ACCEPT\n[1:60] -A INPUT -p tcp -j ACCEPT\n", `"-A INPUT -p tcp -j ACCEPT"`},
		{"not one for later packets", "[2:90] -A INPUT --ctstate ESTABLISHED -j ACCEPT\n", ""},
		{"nft has its chain", "\tchain input {\n\t\ttcp dport 22" + counted, `"tcp dport 22 accept" in the chain input`},
		{"not one for the answer", "\tchain output {\n\t\ttcp sport 22" + counted, ""},
		{"one for new and later packets", "tcp dport 22 ct state established,new" + counted, `"tcp dport 22 ct state established,new accept"`},
	} {
		if got := findCountedRule(c.rules); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestWhichRuleOfUFWHasAcceptedAConnection(t *testing.T) {
	const (
		web  = "### tuple ### allow tcp 80 0.0.0.0/0 any 0.0.0.0/0 in\n-A ufw-user-input -j ACCEPT\n"
		ssh  = "### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in comment=6869\n-A ufw-user-input -j ACCEPT\n"
		idle = "[0:0] -A ufw-user-input -j ACCEPT\n"
		used = "[1:60] -A ufw-user-input -j ACCEPT\n"
	)
	for _, c := range []struct{ name, counted, file, want string }{
		{"the one in the same place of the file", idle + used, web + ssh, `through the rule "allow in 22/tcp" of ufw`},
		{"none has a packet", idle + idle, web + ssh, ""},
		{"a rule that only logs", "[1:60] -A ufw-user-input -j LOG\n", ssh, ""},
		{"the file differs from the kernel", used, web + ssh, ""},
	} {
		got, isFound := findUFWRule(c.counted, func(string) string { return c.file })
		if got.Message != c.want || isFound != (c.want != "") {
			t.Errorf("%s: got %q and %t, want %q", c.name, got.Message, isFound, c.want)
		}
	}
}

func TestTheResourceThatRemovesARuleOfUFW(t *testing.T) {
	for _, c := range []struct{ name, tuple, want string }{
		{"a port", "allow tcp 22 ::/0 any ::/0 in", `["allow in 22/tcp": {port: "22", protocol: "tcp", ensure: absent}]`},
		{"a limit that logs", "limit_log any 22 ::/0 any ::/0 in", `["limit in 22": {action: "limit", port: "22", ensure: absent}]`},
		{"a profile", "allow tcp 22 ::/0 any ::/0 My%20SSH - in", `["allow in My SSH": {port: "My SSH", ensure: absent}]`},
		{
			"a network on an interface", "allow any any 0.0.0.0/0 any 192.0.2.0/24 in_eth0",
			`["allow in on eth0 from 192.0.2.0/24": {interface: "eth0", from: "192.0.2.0/24", ensure: absent}]`,
		},
		{"an unknown form", "allow tcp 22", ""},
	} {
		advice, isValid := describeTuple(strings.Fields(c.tuple))
		if _, got, _ := strings.Cut(advice.Suggestion, "- ufw_rule: "); got != c.want || isValid != (c.want != "") {
			t.Errorf("%s: got %s and %t, want %s", c.name, got, isValid, c.want)
		}
	}
}
