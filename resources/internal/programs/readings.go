package programs

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// The words of a last state that are no names of properties. An empty state would keep the former one,
// so the end of an alert has a word too.
const (
	stateAlerted = "@alerted"
	stateCalm    = "@calm"
)

// listOnceSecret returns the properties that a last state names; see listSecrets.
func listOnceSecret(lastState string) []string {
	return slices.DeleteFunc(strings.Fields(lastState), func(word string) bool { return word == stateAlerted || word == stateCalm })
}

// addReadings adds @metric to a change, and @alert unless the last apply had an alert too.
func (r *resource) addReadings(c *change, have state, ask model.Ask) {
	if !r.sensitive {
		c.Gauges, _ = parseGauges(have[saysMetric]) // parseState has read them
	}
	alerts := r.addNotes(nil, nil, have[saysAlert]...)
	wasAlerted := slices.Contains(strings.Fields(ask.LastState), stateAlerted)
	if !wasAlerted && !ask.Preview {
		c.Alerts = alerts
	}
	secrets := c.LastState
	if c.Action == model.NoAction { // the object keeps its former secrets
		secrets = cmp.Or(secrets, strings.Join(r.onceSecret, " "))
	}
	switch {
	case len(alerts) > 0:
		c.LastState = strings.TrimSpace(secrets + " " + stateAlerted)
	case wasAlerted:
		c.LastState = cmp.Or(secrets, stateCalm)
	}
}

var (
	gaugeName = model.Pattern(`^[a-z][a-z0-9_]*$`)
	errMetric = errors.New("it printed @metric in a wrong form: print @metric=NAME=NUMBER, with lower-case letters, digits and _ in the name")
)

// parseGauges reads the lines of @metric.
func parseGauges(lines []string) (map[string]float64, error) {
	gauges := map[string]float64{}
	for _, line := range lines {
		name, text, _ := strings.Cut(line, "=")
		number, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		isFinite := !math.IsNaN(number) && !math.IsInf(number, 0) // JSON has no other numbers
		if err != nil || !isFinite || !gaugeName().MatchString(name) {
			return nil, errMetric
		}
		gauges[name] = number
	}
	return gauges, nil
}
