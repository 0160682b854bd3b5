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

// This file names the rules of the firewall that let a client in, or keep one out. It decides no result.

// blameBan adds to the refusal of a firewall that fail2ban has banned the client. The jail may be that of another port.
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
	// narrowRule matches a rule of iptables or nft that accepts some ports from some addresses.
	narrowRule = model.Pattern(`(?m)^\s*(.*(?: -s |saddr ).*dports? ([\d{}, :-]+).*(?i:accept).*)$`)
	nftCounter = model.Pattern(` counter packets \d+ bytes \d+`)
)

// listNarrowRules returns the rules that open a port of sshd to some addresses.
func (t *tester) listNarrowRules() []string {
	rules, _ := t.firewall() // the rows of the admins tell of an error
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

// findAdmittingRule tells by which rule a client reaches a door. It knocks on a copy of the firewall, and reads the counters.
func (t *tester) findAdmittingRule(ctx context.Context, r route, d door) model.Advice {
	rules, _ := t.firewall() // the client has passed them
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

// countKnock returns each part of a copy of the firewall after one connection, with counters.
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
	// isOfAnswer matches the rules and chains that see the later packets of a connection.
	isOfAnswer = model.Pattern(`(?i)established|output|icmp`)
	isOfNew    = model.Pattern(`(?i)\bnew\b.*dport|dport.*\bnew\b`)
)

// findCountedRule returns the first rule that has accepted the start of a connection, or "".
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
