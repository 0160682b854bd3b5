package ccm

import (
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"github.com/expr-lang/expr"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// checks are the functions of @validate. Each takes a text, and isRegex a pattern too.
var checks = map[string]func(value string, more ...string) bool{
	"isIP":   func(v string, _ ...string) bool { return parseIP(v).IsValid() },
	"isIPv4": func(v string, _ ...string) bool { return parseIP(v).Is4() },
	"isIPv6": func(v string, _ ...string) bool { return parseIP(v).Is6() },
	"isInt":  func(v string, _ ...string) bool { _, err := strconv.ParseInt(v, 10, 64); return err == nil },
	"isFloat": func(v string, _ ...string) bool {
		_, err := strconv.ParseFloat(v, 64)
		return err == nil
	},
	"isDuration":  func(v string, _ ...string) bool { return durationPattern().MatchString(v) },
	"isShellSafe": func(v string, _ ...string) bool { return !strings.ContainsAny(strings.TrimSpace(v), "`$;|&<>()\n") },
	"isHostname":  func(v string, _ ...string) bool { return isHostname(v) },
	"isFQDN": func(v string, _ ...string) bool {
		return isHostname(strings.TrimSuffix(v, ".")) && topLevelPattern().MatchString(v)
	},
	"isRegex": func(v string, more ...string) bool {
		if len(more) != 1 {
			return false
		}
		matched, err := regexp.MatchString(more[0], v)
		return err == nil && matched
	},
}

// otherNames are the second names of the checks.
var otherNames = map[string]string{
	"is_ip": "isIP", "is_ipv4": "isIPv4", "is_ipv6": "isIPv6", "is_int": "isInt", "is_float": "isFloat",
	"is_duration": "isDuration", "is_regex": "isRegex", "is_shellsafe": "isShellSafe", "is_hostname": "isHostname", "is_fqdn": "isFQDN",
}

var (
	// durationPattern has days, weeks, months and years too, which time.ParseDuration refuses.
	durationPattern = model.Pattern(`^0$|^[-+]?([0-9]*\.?[0-9]+(ns|us|µs|ms|s|m|h|d|D|w|W|M|y|Y))+$`)
	topLevelPattern = model.Pattern(`\.[A-Za-z][^.]*\.?$`)
	labelPattern    = model.Pattern(`^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$`)
)

// parseIP returns the zero address for a text that is no address or has a zone. An IPv4
// address in the form of IPv6 counts as IPv4.
func parseIP(v string) netip.Addr {
	a, err := netip.ParseAddr(v)
	if err != nil || a.Zone() != "" {
		return netip.Addr{}
	}
	return a.Unmap()
}

// isHostname applies the limits of DNS: 253 bytes for a name and 63 for a label.
func isHostname(v string) bool {
	if v == "" || len(v) > 253 {
		return false
	}
	for label := range strings.SplitSeq(v, ".") {
		if !labelPattern().MatchString(label) {
			return false
		}
	}
	return true
}

// Validate reports whether a value passes the condition of @validate. It fails for a
// condition that is not valid.
func Validate(condition string, value any, b *budget.Budget) (bool, error) {
	if _, err := parse(condition, b); err != nil {
		return false, firstLine(err)
	}
	env := map[string]any{"value": fmt.Sprint(value), "Value": fmt.Sprint(value)}
	options := []expr.Option{expr.Env(env), expr.AsBool()}
	add := func(name string, check func(string, ...string) bool) {
		options = append(options, expr.Function(name, func(params ...any) (any, error) {
			texts := make([]string, len(params))
			for i, p := range params {
				texts[i] = fmt.Sprint(p)
			}
			if len(texts) == 0 {
				return false, fmt.Errorf("%s wants a value", name)
			}
			return check(texts[0], texts[1:]...), nil
		}, new(func(...any) bool)))
	}
	for name, check := range checks {
		add(name, check)
	}
	for name, of := range otherNames {
		add(name, checks[of])
	}
	program, err := compile(condition, b, options...)
	if err != nil {
		return false, firstLine(err)
	}
	result, err := program.Run(env)
	if err != nil {
		return false, firstLine(err)
	}
	holds, _ := result.(bool)
	return holds, nil
}
