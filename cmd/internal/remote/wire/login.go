package wire

import "time"

// Beat is the time between two heartbeats. The other times of the login are multiples of it, so
// that a test can shorten them all.
type Beat time.Duration

// DefaultBeat is the Beat outside of tests.
const DefaultBeat = Beat(5 * time.Second)

// Pause is the time that sshd may take to read its configuration again.
func (b Beat) Pause() time.Duration { return time.Duration(b) / 5 }

// Pace is the time between two tries to reach a host. More tries would meet fail2ban and ufw limit.
func (b Beat) Pace() time.Duration { return 3 * time.Duration(b) }

// Silence is the time without a heartbeat after which a connection is dead.
func (b Beat) Silence() time.Duration { return 6 * time.Duration(b) }

// Wait is how long a host without a connection waits for a new login.
func (b Beat) Wait() time.Duration { return 24 * time.Duration(b) }

// Watched is a run whose operator has to be able to log in afterwards.
type Watched struct {
	Run      string `json:"run"`
	StateDir string `json:"state_dir"`
	Identity string `json:"identity"`
	User     string `json:"user"` // who has logged in
	IsRoot   bool   `json:"root"` // the run is root's
	Boot     string `json:"boot"`
	Beat     Beat   `json:"beat"`
}

// LoginQuestion asks the operator for a new login. From the first one on, both ends send heartbeats.
type LoginQuestion struct {
	Watched
	IsBefore bool `json:"before"` // the run has not changed anything yet
	MayClose bool `json:"may_close"`
	IsUndone bool `json:"undone"`
	IsTrial  bool `json:"trial"` // only whether the next login works by now; the run goes on
}

// LoginAnswer answers a LoginQuestion.
type LoginAnswer struct {
	Error    string `json:"error"` // why no new login is possible
	Note     string `json:"note"`  // for the report
	HasMoved bool   `json:"moved"` // the login that works is not that of the run
	User     string `json:"user"`  // of that login, if it has moved
}
