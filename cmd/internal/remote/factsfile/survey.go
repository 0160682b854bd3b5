package factsfile

import (
	"errors"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/declaredfacts"
	"github.com/settle-cm/settle/manifests"
)

// Survey is what one settle gather has learned. It decides what the file gets, and does no IO.
type Survey struct {
	Known Values // the former values, with those over them that the hosts have sent

	former   Values
	hosts    map[string]bool // of the inventory
	reads    map[string]declaredfacts.Gathering
	answered map[manifests.PeerFact]error // nil for a value that was taken
}

// NewSurvey begins with the values of a file, for the hosts of an inventory.
func NewSurvey(former Values, hosts []string) *Survey {
	s := &Survey{Known: Values{}, former: former, hosts: map[string]bool{}, reads: map[string]declaredfacts.Gathering{}, answered: map[manifests.PeerFact]error{}}
	for _, host := range hosts {
		s.hosts[host], s.Known[host] = true, maps.Clone(former[host])
	}
	return s
}

// SetReads replaces what is known about the facts that a host reads.
func (s *Survey) SetReads(host string, g declaredfacts.Gathering) { s.reads[host] = g }

// ListRead returns the facts that some host reads of another, each with the value "".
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

// ListNames returns the names of the facts to ask the hosts for. Every host is asked for all
// of them, because a template that stops at one missing value has not named the other hosts yet.
func (s *Survey) ListNames() (names []string) {
	for _, fact := range slices.Concat(s.ListRead().List(), s.Known.List()) {
		names = append(names, fact.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Take notes the answer of a host for one of its facts, and reports whether Known has changed. The
// first value counts, so that a fact which changes all the time does not keep the survey going.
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

// admit returns the value of an offer, or why the former value stays.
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

// Conclude returns the values for the file. isWhole says that every host has told what it reads:
// only then is a value dropped because nothing reads it.
func (s *Survey) Conclude(isWhole bool) Values {
	values, read := Values{}, s.ListRead()
	for _, fact := range s.Known.List() {
		if _, isRead := read[fact.Host][fact.Name]; isRead || !isWhole && s.former.Get(fact) != "" {
			values.Set(fact, s.Known.Get(fact))
		}
	}
	return values
}

// Failure is a fact for which its host has sent no usable value.
type Failure struct {
	manifests.PeerFact
	Cause  string `json:"cause"`
	IsKept bool   `json:"kept"` // the file has a former value
}

// ListFailures returns the failures among the facts that are concluded, or that a resource needs.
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

// Change is a value that differs between two states of the file. JSON that is "" stands for no value.
type Change struct {
	manifests.PeerFact
	From, To string
}

// Compare returns the changes from the former values to others, sorted by host and name.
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
