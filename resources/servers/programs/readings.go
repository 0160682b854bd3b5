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

// addReadings adds the `@metric` values to c, and the `@alert` lines unless the previous apply also had an alert.
func (r *resource) addReadings(c *change, have state, ask model.Ask) {
	if !r.sensitive {
		c.Gauges, _ = parseGauges(have[saysMetric]) // parseState validated them
	}
	var alerts model.Messages
	r.addNotes(&alerts, nil, have[saysAlert]...)
	wasAlerted := parseLastState(ask.Last.State).isAlerted()
	if !wasAlerted && !ask.Preview {
		c.MarkAlerts(alerts.Notes()) // parseState has listed them among the notes
	}
	secrets := parseLastState(c.LastState)
	if c.Action == model.NoAction && len(secrets) == 0 { // an unchanged object still has its previous secrets
		secrets = r.onceSecret
	}
	markers := r.listItems()
	for _, name := range r.listLingering(have) {
		markers = markers.withItem(name, itemSet)
	}
	if len(alerts) > 0 {
		markers = append(markers, stateAlerted)
	}
	if len(markers) > 0 || wasAlerted || len(r.storedItems) > 0 {
		c.LastState = cmp.Or(slices.Concat(secrets, markers).String(), stateCalm)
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
