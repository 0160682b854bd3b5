//go:build linux

package upgrade

import (
	"testing"
)

const (
	recordedURL = "postgres://shop:correct-horse-battery@db.example.org/shop"
	// enterURLs begins a command line with the directory and the environment of the recording.
	enterURLs = "cd urls && . ./variables && "
	callTasks = "settle task lint migrate seed --var stage=production"
)

func TestARefreshThatIsOwedUnderVariablesIsDeliveredOnce(t *testing.T) {
	const apply = "settle apply --detailed-exitcode owed-var/settle.yaml --var database=" + recordedURL + " --var stage="
	eachReleaseWith(t, "owed-var", func(s site) {
		s.run(2, apply+"production")
		s.run(0, apply+"production")
		s.wantOutput("cat owed-var/log", "production "+recordedURL+"\n")
	})
}

func TestARefreshThatIsOwedUnderVariablesOutlastsAnotherEnvironment(t *testing.T) {
	const apply = "settle apply --detailed-exitcode owed-var/settle.yaml --var database=" + recordedURL + " --var stage="
	eachReleaseWith(t, "owed-var", func(s site) {
		s.run(2, apply+"staging")
		s.run(2, apply+"production")
		s.run(0, apply+"production")
		s.wantOutput("cat owed-var/log", "staging "+recordedURL+"\nproduction "+recordedURL+"\n")
	})
}

func TestAPasswordInAURLRunsNoCommandAgain(t *testing.T) {
	eachReleaseWith(t, "urls", func(s site) {
		for _, command := range []string{"plan", "apply", "apply"} { // the second apply reads what the first has stored
			s.run(0, enterURLs+"settle "+command+" --detailed-exitcode")
		}
		s.wantOutput("cat urls/log", "inherited\nshort\ninserted\nvariable\nenvironment\nbuild\n")
	})
}

// The URL changes before the first apply, which therefore must not accept the present value as the recorded value.
func TestTheDigestOfAURLIsKnown(t *testing.T) {
	const other = "postgres://shop:correct-horse-battery@other.example.org/shop"
	eachReleaseWith(t, "urls", func(s site) {
		s.run(0, enterURLs+"rm log && DATABASE_URL="+other+" settle apply --var database="+other)
		// 0.12 takes an inherited URL with a password for a token, so the records of the other commands lack its digest.
		s.wantOutput("grep -vx -e inherited -e build urls/log", "inserted\nvariable\nenvironment\n")
	})
}

func TestATaskWithInputsAndNoOutputsStaysSkipped(t *testing.T) {
	const recorded = "lint\nmigrate\nseed production\n"
	eachReleaseWith(t, "urls", func(s site) {
		for range 2 { // the second call reads what the first has stored
			s.run(0, enterURLs+callTasks)
		}
		s.wantOutput("cat urls/tasks.log", recorded)
		s.run(0, enterURLs+"echo edited >schema.sql && "+callTasks)
		s.wantOutput("cat urls/tasks.log", recorded+recorded)
	})
}

func TestTheValuesOfATasksLastCallAreKnown(t *testing.T) {
	eachReleaseWith(t, "urls", func(s site) {
		s.run(0, enterURLs+"rm tasks.log && settle task seed --var stage=staging")
		s.run(0, enterURLs+callTasks)
		s.wantOutput("cat urls/tasks.log", "seed staging\nseed production\n")
	})
}

func TestAPasswordInAURLEndsNoHold(t *testing.T) {
	const deploy = enterURLs + "settle task -f held.yaml deploy --var version="
	eachReleaseWith(t, "urls", func(s site) {
		for range 2 { // the second call reads what the first has stored
			s.wantMention(1, deploy+"2", "held: exec#deploy")
		}
		s.run(0, deploy+"3")
		s.wantOutput("cat urls/held.log", "1\n2\n3\n")
	})
}

func TestNamedVariablesInCIRunNoCommandAndEndNoHold(t *testing.T) {
	const inCI = enterURLs + "export CI=true && "
	eachReleaseWith(t, "urls", func(s site) {
		for range 2 { // the second round reads what the first has stored
			s.run(0, inCI+"settle apply --detailed-exitcode")
			s.wantMention(1, inCI+"settle task -f held.yaml deploy --var version=2", "held: exec#deploy")
		}
		s.wantOutput("cat urls/held.log", "1\n2\n")
	})
}
