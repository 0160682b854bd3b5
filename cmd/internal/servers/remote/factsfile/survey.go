package factsfile

import (
	"errors"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/manifests"
)

// Survey collects the hosts' responses during `settle gather` and computes the new values for the facts file. It does no
// I/O.
type Survey struct {
	Known Values // previous values, overlaid with the values received so far

	former   Values
	hosts    map[string]bool // all hosts in the inventory
	reads    map[string]declaredfacts.Gathering
	answered map[manifests.PeerFact]error // nil if the value was accepted
}

// NewSurvey returns a Survey of the given hosts, starting from the previous values.
func NewSurvey(former Values, hosts []string) *Survey {
	s := &Survey{Known: Values{}, former: former, hosts: map[string]bool{}, reads: map[string]declaredfacts.Gathering{}, answered: map[manifests.PeerFact]error{}}
	for _, host := range hosts {
		s.hosts[host], s.Known[host] = true, maps.Clone(former[host])
	}
	return s
}

// SetReads records which facts host reads from other hosts.
func (s *Survey) SetReads(host string, g declaredfacts.Gathering) { s.reads[host] = g }

// ListRead returns the set of facts that hosts read from each other. Each value is "".
func (s *Survey) ListRead() Values {
	read := Values{}
	for _, g := range s.reads {
		for _, fact := range g.Reads {
			if s.hosts[fact.Host] {
				read.Set(fact, "")
			}
		}
	}
	return read
}

// ListNames returns the fact names to request. Every host is queried for all names, because a template stops at the first
// missing value, before revealing which other hosts it reads.
func (s *Survey) ListNames() (names []string) {
	for _, fact := range slices.Concat(s.ListRead().List(), s.Known.List()) {
		names = append(names, fact.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Take records the value a host sent for fact, and reports whether Known changed. The first valid value wins, so that
// gathering terminates even if a fact keeps changing.
func (s *Survey) Take(fact manifests.PeerFact, offer declaredfacts.Offer) (isNew bool) {
	if err, isAnswered := s.answered[fact]; isAnswered && err == nil {
		return false
	}
	text, err := admit(offer, s.former.Get(fact))
	s.answered[fact] = err
	if err != nil || text == s.Known.Get(fact) {
		return false
	}
	s.Known.Set(fact, text)
	return true
}

// admit returns the offered value as JSON, or an error that explains why the previous value is kept.
func admit(offer declaredfacts.Offer, former string) (string, error) {
	if offer.Problem != "" {
		return "", errors.New(offer.Problem)
	}
	v, err := parseJSON(offer.JSON)
	if err != nil {
		return "", err
	}
	text, err := encodeValue(v)
	switch {
	case err != nil, former == "", former == text:
		return text, err
	case offer.IsDefault:
		return "", errors.New("the host has only the default now")
	case slices.Contains([]string{`""`, "[]", "{}"}, text):
		return "", errors.New("it is empty on the host now")
	}
	return text, nil
}

// Conclude returns the values to write. Facts that no host reads any more are dropped only if isWhole is set, meaning that
// every host reported what it reads.
func (s *Survey) Conclude(isWhole bool) Values {
	values, read := Values{}, s.ListRead()
	for _, fact := range s.Known.List() {
		if _, isRead := read[fact.Host][fact.Name]; isRead || !isWhole && s.former.Get(fact) != "" {
			values.Set(fact, s.Known.Get(fact))
		}
	}
	return values
}

// Failure is a fact whose host sent no usable value.
type Failure struct {
	manifests.PeerFact
	Cause  string `json:"cause"`
	IsKept bool   `json:"kept"` // the previous value is kept
}

// ListFailures returns the failed facts that are in concluded or that a resource needs.
func (s *Survey) ListFailures(concluded Values) []Failure {
	needed := Values{}
	for _, g := range s.reads {
		for _, fact := range g.Missing {
			needed.Set(fact, "")
		}
	}
	failures := []Failure{}
	for _, fact := range unite(needed, concluded) {
		if err := s.answered[fact]; err != nil {
			failures = append(failures, Failure{fact, err.Error(), concluded.Get(fact) != ""})
		}
	}
	return failures
}

// Change is a fact whose value changed. From and To are JSON, or "" if absent.
type Change struct {
	manifests.PeerFact
	From, To string
}

// Compare returns how values differ from the previous values, sorted by host and name.
func (s *Survey) Compare(values Values) (changes []Change) {
	for _, fact := range unite(s.former, values) {
		if from, to := s.former.Get(fact), values.Get(fact); from != to {
			changes = append(changes, Change{fact, from, to})
		}
	}
	return changes
}

func unite(a, b Values) []manifests.PeerFact {
	both := Values{}
	for _, fact := range slices.Concat(a.List(), b.List()) {
		both.Set(fact, "")
	}
	return both.List()
}
