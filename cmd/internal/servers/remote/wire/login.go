package wire

import "time"

// Beat is the heartbeat interval. The other login timeouts are derived from it, so that tests can shorten them all.
type Beat time.Duration

// DefaultBeat is the Beat outside of tests.
const DefaultBeat = Beat(5 * time.Second)

// Pause is the time allowed for sshd to reload its configuration.
func (b Beat) Pause() time.Duration { return time.Duration(b) / 5 }

// Pace is the interval between connection attempts. Faster retries would trigger fail2ban or ufw's rate limit.
func (b Beat) Pace() time.Duration { return 3 * time.Duration(b) }

// Silence is the time without a heartbeat after which a connection is dead.
func (b Beat) Silence() time.Duration { return 6 * time.Duration(b) }

// Wait is how long a disconnected host waits for a new login.
func (b Beat) Wait() time.Duration { return 24 * time.Duration(b) }

// Watched identifies a run after which the controller must still be able to log in.
type Watched struct {
	Run      string `json:"run"`
	StateDir string `json:"state_dir"`
	Identity string `json:"identity"`
	User     string `json:"user"` // the ssh login user
	IsRoot   bool   `json:"root"` // settle runs as root
	Boot     string `json:"boot"`
	Beat     Beat   `json:"beat"`
}

// LoginQuestion requests that the controller test a fresh ssh login. After the first request, both ends send heartbeats.
type LoginQuestion struct {
	Watched
	IsBefore bool `json:"before"` // the run has not changed anything yet
	MayClose bool `json:"may_close"`
	IsUndone bool `json:"undone"`
	IsTrial  bool `json:"trial"` // only test whether --next-login works yet; the run continues
}

// LoginAnswer answers a LoginQuestion.
type LoginAnswer struct {
	Error    string `json:"error"` // why the new login failed
	Note     string `json:"note"`  // for the report
	HasMoved bool   `json:"moved"` // the working login differs from the one that started the run
	User     string `json:"user"`  // the new login's user, if HasMoved
}
