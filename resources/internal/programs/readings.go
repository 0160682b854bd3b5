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

// Markers that LastState contains besides property names. stateCalm replaces the last alert or item, because an empty
// LastState would leave the previous value in place.
const (
	stateAlerted = "@alerted"
	stateCalm    = "@calm"
)

// listOnceSecret returns the property names that listSecrets stored in lastState.
func listOnceSecret(lastState string) []string {
	return slices.DeleteFunc(strings.Fields(lastState), func(word string) bool { return strings.HasPrefix(word, "@") })
}

// addReadings adds the `@metric` values to c, and the `@alert` lines unless the previous apply also had an alert.
func (r *resource) addReadings(c *change, have state, ask model.Ask) {
	if !r.sensitive {
		c.Gauges, _ = parseGauges(have[saysMetric]) // parseState validated them
	}
	alerts := r.addNotes(nil, nil, have[saysAlert]...)
	wasAlerted := slices.Contains(strings.Fields(ask.LastState), stateAlerted)
	if !wasAlerted && !ask.Preview {
		c.Alerts = alerts
	}
	secrets := c.LastState
	if c.Action == model.NoAction { // an unchanged object still has its previous secrets
		secrets = cmp.Or(secrets, strings.Join(r.onceSecret, " "))
	}
	markers := r.listItems()
	for _, name := range r.listLingering(have) {
		markers = append(markers, formatItem(name, itemSet))
	}
	if len(alerts) > 0 {
		markers = append(markers, stateAlerted)
	}
	if len(markers) > 0 || wasAlerted || len(r.storedItems) > 0 {
		c.LastState = cmp.Or(strings.Join(append(strings.Fields(secrets), markers...), " "), stateCalm)
	}
}

var (
	gaugeName = model.Pattern(`^[a-z][a-z0-9_]*$`)
	errMetric = errors.New("it printed @metric in a wrong form: print @metric=NAME=NUMBER, with lower-case letters, digits and _ in the name")
)

// parseGauges parses `@metric` lines.
func parseGauges(lines []string) (map[string]float64, error) {
	gauges := map[string]float64{}
	for _, line := range lines {
		name, text, _ := strings.Cut(line, "=")
		number, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		isFinite := !math.IsNaN(number) && !math.IsInf(number, 0) // JSON cannot encode NaN or Inf
		if err != nil || !isFinite || !gaugeName().MatchString(name) {
			return nil, errMetric
		}
		gauges[name] = number
	}
	return gauges, nil
}
