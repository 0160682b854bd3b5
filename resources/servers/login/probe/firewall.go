package probe

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// dropPatience is the timeout after which a packet counts as dropped. The simulated network delivers immediately.
const dropPatience = 700 * time.Millisecond

// ruleset is a part of the kernel's firewall, with the command that loads it.
type ruleset struct {
	text   string
	loader []string
}

// passFirewall returns one sshd address for each port that the client can reach through a copy of the firewall. If the test
// is inconclusive, it returns all addresses with the error.
func (t *tester) passFirewall(ctx context.Context, r route, doors []door) (open []door, _ error) {
	rules, err := t.firewall()
	if err != nil {
		return doors, fmt.Errorf("read the firewall: %w", err)
	}
	if len(rules) == 0 {
		return doors, nil
	}
	w, err := newWire(ctx, r, doors)
	if err != nil {
		return doors, err
	}
	defer w.close()
	if err = w.knock(ctx, doors[0].at, programLimit); err == nil { // connect without rules first, so a later failure is due to the rules
		err = loadFirewall(ctx, w.inside, rules, r)
	}
	if err != nil {
		return doors, fmt.Errorf("copy the firewall: %w", err)
	}
	var ports []string
	for _, d := range doors {
		ports = append(ports, strconv.Itoa(int(d.at.Port())))
		if slices.ContainsFunc(open, func(o door) bool { return o.at.Port() == d.at.Port() }) {
			continue
		}
		if err := w.knock(ctx, d.at, dropPatience); err == nil {
			open = append(open, d)
		}
	}
	if len(open) == 0 {
		return nil, refusal("the firewall closes port " + strings.Join(slices.Compact(ports), " and "))
	}
	return open, nil
}

func loadFirewall(ctx context.Context, n *namespace, rules []ruleset, r route) error {
	lines := addDevices(rules, r.device)
	if r.neighbour.IsValid() {
		lines = append(lines, "neighbour flush dev "+r.device)
	}
	if lines != nil {
		if err := configure(ctx, n, lines); err != nil {
			return err
		}
	}
	for _, set := range rules {
		if err := feed(ctx, n, set.text, set.loader...); err != nil {
			return err
		}
	}
	return nil
}

// addDevices returns ip commands that create the other network interfaces named in nft rules.
func addDevices(rules []ruleset, present string) (lines []string) {
	devices, _ := net.Interfaces() // on error, nft reports the missing interface
	for i, device := range devices {
		namesDevice := func(set ruleset) bool { return set.loader[0] == "nft" && strings.Contains(set.text, device.Name) }
		if device.Name != "lo" && device.Name != present && slices.ContainsFunc(rules, namesDevice) {
			lines = append(lines, fmt.Sprintf("link add name %s type veth peer name settle-%d", device.Name, i))
		}
	}
	return lines
}

// readFirewall dumps the kernel's firewall rules. nft cannot load everything that iptables writes, so iptables dumps each
// table that it understands, and nft the rest.
func readFirewall(ctx context.Context) (rules []ruleset, _ error) {
	copied, needsNFT := map[string]bool{}, exists("/run/firewalld/firewalld.pid")
	for _, family := range []string{"ip", "ip6"} {
		for _, program := range listIptables(family) {
			out, err := run(ctx, "", program+"-save")
			text, tables, hasOthers := cutTables(out)
			if err != nil && !hasOthers {
				return nil, err
			}
			isOfNFT := strings.HasSuffix(program, "-nft") || strings.Contains(out, "(nf_tables)")
			for _, name := range tables {
				copied[family+" "+name] = copied[family+" "+name] || isOfNFT
			}
			needsNFT = needsNFT || hasOthers
			rules = append(rules, ruleset{text, []string{program + "-restore"}})
		}
	}
	rules, err := addSets(ctx, rules)
	if err != nil {
		return nil, err
	}
	if needsNFT || isInstalled("nft") {
		out, err := run(ctx, "", "nft", "list", "ruleset")
		if err != nil {
			return nil, err
		}
		rules = append(rules, ruleset{cutRuleset(out, copied), []string{"nft", "-f", "/dev/stdin"}})
	}
	return slices.DeleteFunc(rules, func(set ruleset) bool { return set.text == "" }), nil
}

// listIptables returns the iptables variants that may have rules. It skips an unused legacy variant, since running it would
// load its kernel modules.
func listIptables(family string) (programs []string) {
	plain := family + "tables"
	legacy, _ := os.ReadFile("/proc/net/" + family + "_tables_names") // missing if the module is not loaded
	if len(legacy) > 0 && isInstalled(plain+"-legacy-save") {
		programs = append(programs, plain+"-legacy")
	}
	switch {
	case isInstalled(plain + "-nft-save"):
		return append(programs, plain+"-nft")
	case programs == nil && isInstalled(plain+"-save"):
		return []string{plain}
	}
	return programs
}

// addSets prepends the ipsets if any rule refers to one.
func addSets(ctx context.Context, rules []ruleset) ([]ruleset, error) {
	namesSet := func(set ruleset) bool {
		return strings.Contains(set.text, "-m set ") || strings.Contains(set.text, "-j SET ")
	}
	if !slices.ContainsFunc(rules, namesSet) {
		return rules, nil
	}
	out, err := run(ctx, "", "ipset", "save")
	return append([]ruleset{{out, []string{"ipset", "restore"}}}, rules...), err
}

var (
	savedTable   = model.Pattern(`(?ms)^\*(\w+)\n.*?^COMMIT\n`)
	foreignTable = model.Pattern("(?m)^# Table `(\\w+)' .*incompatible")
)

// cutTables returns the tables in iptables-save output, except those marked as readable only by nft.
func cutTables(saved string) (text string, names []string, hasOthers bool) {
	isForeign := map[string]bool{}
	for _, found := range foreignTable().FindAllStringSubmatch(saved, -1) {
		isForeign[found[1]] = true
	}
	for _, found := range savedTable().FindAllStringSubmatch(saved, -1) {
		if !isForeign[found[1]] {
			text += found[0]
			names = append(names, found[1])
		}
	}
	return text, names, len(isForeign) > 0
}

// cutRuleset removes the already copied tables from nft output. It also removes the owner flag, which would delete a table
// when nft exits.
func cutRuleset(listed string, copied map[string]bool) string {
	var kept strings.Builder
	isKept := false
	for line := range strings.Lines(listed) {
		if head, isTable := strings.CutPrefix(line, "table "); isTable {
			name, _, _ := strings.Cut(head, " {")
			isKept = !copied[name]
		}
		if isKept && !strings.HasPrefix(line, "\tflags owner") {
			kept.WriteString(line)
		}
	}
	return kept.String()
}
