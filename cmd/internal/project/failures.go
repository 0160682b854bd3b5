package project

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// FailureLimit is how many hosts of a batch may fail, as a number or a percentage.
type FailureLimit struct {
	count     int
	isPercent bool
}

// UnmarshalText parses a limit such as "2" or "25%".
func (l *FailureLimit) UnmarshalText(text []byte) error {
	number, isPercent := strings.CutSuffix(strings.TrimSpace(string(text)), "%")
	n, err := strconv.Atoi(number)
	isTooLarge := isPercent && n > 100
	if err != nil || n < 0 || isTooLarge {
		return fmt.Errorf("must be 0 or more, or a percentage from 0%% to 100%%, not %q", text)
	}
	*l = FailureLimit{n, isPercent}
	return nil
}

// Of returns the limit for a batch with the given number of hosts. A percentage is rounded down.
func (l FailureLimit) Of(hosts int) int {
	if l.isPercent {
		return hosts * l.count / 100
	}
	return l.count
}

// String formats the limit as "2" or "25%". The format must not change, because saved plans depend on it.
func (l FailureLimit) String() string {
	if l.isPercent {
		return strconv.Itoa(l.count) + "%"
	}
	return strconv.Itoa(l.count)
}

// MarshalJSON encodes a percentage as a string, and a count as a number.
func (l FailureLimit) MarshalJSON() ([]byte, error) {
	if l.isPercent {
		return json.Marshal(l.String())
	}
	return json.Marshal(l.count)
}

// UnmarshalJSON reads a number or a string.
func (l *FailureLimit) UnmarshalJSON(text []byte) error {
	return l.UnmarshalText([]byte(strings.Trim(string(text), `"`)))
}
