package hosts

import (
	"fmt"
	"strconv"

	"github.com/settle-cm/settle/model"
)

// maxHosts limits the inventory size, so that a mistyped range causes an error.
const maxHosts = 10_000

var rangePattern = model.Pattern(`\[([0-9]{0,9}|[a-zA-Z]):([0-9]{1,9}|[a-zA-Z])(?::([1-9][0-9]{0,8}))?\]`)

// expand expands the ranges in a host name, such as web[01:03], db-[a:c] or n[0:8:2].
func expand(pos model.Pos, name string) ([]string, error) {
	m := rangePattern().FindStringSubmatchIndex(name)
	if m == nil {
		return []string{name}, nil
	}
	step := 1
	if m[6] >= 0 {
		step, _ = strconv.Atoi(name[m[6]:m[7]]) // validated by the regexp
	}
	items := listRange(name[m[2]:m[3]], name[m[4]:m[5]], step)
	tails, err := expand(pos, name[m[1]:])
	switch {
	case err != nil:
		return nil, err
	case len(items) == 0:
		return nil, refuse(pos, "the range "+name[m[0]:m[1]]+" is empty", "write it as [1:9], [01:20] or [a:f]")
	case len(items)*len(tails) > maxHosts:
		return nil, refuseTooMany(pos)
	}
	var names []string
	for _, item := range items {
		for _, tail := range tails {
			names = append(names, name[:m[0]]+item+tail)
		}
	}
	return names, nil
}

func refuseTooMany(pos model.Pos) error {
	return refuse(pos, "more than 10,000 hosts", "use settle-fleet for so many")
}

// listRange returns the numbers or letters of a range, and stops just after maxHosts.
func listRange(from, to string, step int) []string {
	var items []string
	first, notFirst := strconv.Atoi("0" + from)
	last, notLast := strconv.Atoi(to)
	switch {
	case notFirst == nil && notLast == nil:
		for n := first; n <= last && len(items) <= maxHosts; n += step {
			items = append(items, fmt.Sprintf("%0*d", len(from), n))
		}
	case notFirst != nil && notLast != nil && (from[0] < 'a') == (to[0] < 'a'):
		for c := int(from[0]); c <= int(to[0]); c += step {
			items = append(items, string(rune(c)))
		}
	}
	return items
}
