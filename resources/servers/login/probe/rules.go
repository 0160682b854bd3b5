package probe

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// This file identifies the firewall rule that admits or blocks a client. That affects only messages, not test results.

// blameBan extends a firewall refusal if fail2ban has banned the client. The jail may be for a port other than sshd's.
func blameBan(ctx context.Context, client netip.Addr, closed error) error {
	if !isRefusal(closed) || !exists("/run/fail2ban/fail2ban.sock") {
		return closed
	}
	out, err := run(ctx, "", "fail2ban-client", "banned", client.String())
	if jails := strings.Trim(strings.ReplaceAll(out, "'", ""), "[]\n"); err == nil && jails != "" {
		return refusal(fmt.Sprintf("fail2ban has banned this address (jail %s), and %s; fail2ban-client unban %s ends the ban", jails, closed, client))
	}
	return closed
}

var (
	// narrowRule matches an iptables or nft rule that accepts specific ports from specific source addresses.
	narrowRule = model.Pattern(`(?m)^\s*(.*(?: -s |saddr ).*dports? ([\d{}, :-]+).*(?i:accept).*)$`)
	nftCounter = model.Pattern(` counter packets \d+ bytes \d+`)
)

// listNarrowRules returns the firewall rules that open an sshd port to specific addresses.
func (t *tester) listNarrowRules() []string {
	rules, _ := t.firewall() // Test reports this error
	return selectNarrow(rules, func(port string) bool {
		d, _ := t.daemon()
		return d != nil && slices.ContainsFunc(d.doors, func(d door) bool { return strconv.Itoa(int(d.at.Port())) == port })
	})
}

func selectNarrow(rules []ruleset, isOfSSHD func(port string) bool) (narrow []string) {
	for _, set := range rules {
		for _, found := range narrowRule().FindAllStringSubmatch(set.text, -1) {
			if slices.ContainsFunc(strings.FieldsFunc(found[2], isSeparator), isOfSSHD) {
				narrow = append(narrow, nftCounter().ReplaceAllString(found[1], ""))
			}
		}
	}
	return narrow
}

func isSeparator(c rune) bool { return c < '0' || c > '9' }

const narrowIt = "delete that rule, or limit it to the addresses of from"

// findAdmittingRule identifies the firewall rule that lets the client reach sshd. It connects through a copy of the
// firewall, and reads the packet counters.
func (t *tester) findAdmittingRule(ctx context.Context, r route, d door) model.Advice {
	rules, _ := t.firewall() // passFirewall has already read them
	counted, err := countKnock(ctx, r, d, rules)
	if err != nil {
		return model.Advice{Message: "through a rule that settle cannot name", Suggestion: narrowIt}
	}
	for _, text := range counted {
		if advice, isFound := findUFWRule(text, readUFWRules); isFound {
			return advice
		}
		if rule := findCountedRule(text); rule != "" {
			return model.Advice{Message: "through " + rule, Suggestion: narrowIt}
		}
	}
	return model.Advice{
		Message:    "because no rule of a firewall refuses it",
		Suggestion: "add a ufw_rule for the addresses of from, and: - ufw: [firewall: {incoming: deny}]",
	}
}

var nftAccept = model.Pattern(`(?m) accept( comment ".*")?$`)

// countKnock makes one connection through a copy of the firewall, and returns the rulesets with their packet counters.
func countKnock(ctx context.Context, r route, d door, rules []ruleset) (counted []string, _ error) {
	var listers [][]string
	rules = slices.Clone(rules)
	for i, set := range rules {
		if program, isIptables := strings.CutSuffix(set.loader[0], "-restore"); isIptables {
			listers = append(listers, []string{program + "-save", "-c", "-t", "filter"})
		} else if program == "nft" {
			rules[i].text = nftAccept().ReplaceAllString(nftCounter().ReplaceAllString(set.text, " counter"), " counter$0")
			listers = append(listers, []string{"nft", "list", "ruleset"})
		}
	}
	w, err := newWire(ctx, r, []door{d})
	if err != nil {
		return nil, err
	}
	defer w.close()
	if err = loadFirewall(ctx, w.inside, rules, r); err != nil {
		return nil, err
	}
	if err = w.knock(ctx, d.at, programLimit); err != nil {
		return nil, err
	}
	err = w.inside.do(func() error {
		for _, argv := range listers {
			text, err := run(ctx, "", argv...)
			if err != nil {
				return err
			}
			counted = append(counted, text)
		}
		return nil
	})
	return counted, err
}

var (
	// countedRule matches a rule of iptables or nft that has accepted a packet.
	countedRule = model.Pattern(`^\[[1-9]\d*:\d+\] (-A .* -j ACCEPT)$|^\s*(.* counter packets [1-9]\d* bytes \d+ accept\b.*)`)
	// isOfAnswer matches rules and chains that handle packets after a connection's first.
	isOfAnswer = model.Pattern(`(?i)established|output|icmp`)
	isOfNew    = model.Pattern(`(?i)\bnew\b.*dport|dport.*\bnew\b`)
)

// findCountedRule returns the first rule that accepted a new connection, or "".
func findCountedRule(counted string) string {
	chain := ""
	for line := range strings.Lines(counted) {
		if name, isChain := strings.CutPrefix(strings.TrimSpace(line), "chain "); isChain {
			chain = " in the chain " + strings.TrimSuffix(name, " {")
		}
		found := countedRule().FindStringSubmatch(strings.TrimSuffix(line, "\n"))
		if found != nil && (isOfNew().MatchString(line) || !isOfAnswer().MatchString(line+chain)) {
			return `"` + strings.TrimSpace(nftCounter().ReplaceAllString(found[1]+found[2], "")) + `"` + chain
		}
	}
	return ""
}
