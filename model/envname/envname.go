// Package envname recognises the environment variables that describe a login session, a CI job or a release. The
// loader calls it to decide which values a state may store, and package exec to decide which variables are inputs.
package envname

import "github.com/settle-cm/settle/model"

var (
	session = model.Pattern(`^(HOME|LOGNAME|OLDPWD|PATH|PWD|TMPDIR|USER|SHELL|SHLVL|TERM|COLUMNS|LINES|DISPLAY|` +
		`SETTLE_RUN_ID|SSH_(AUTH_SOCK|AGENT_PID|CLIENT|CONNECTION|TTY)|XDG_.*)$`)
	job = model.Pattern(`^(CI|WORKSPACE|BUILD_(ID|NUMBER|URL|TAG)|BUILD_(BUILD|SOURCE|VCS).*|BUILDKITE.*|` +
		`(CI|GITHUB|GITLAB|RUNNER|CIRCLE|BITBUCKET|DRONE|TEAMCITY|SYSTEM|AGENT|JOB)_.*)$`)
	release = model.Pattern(`(?i)(^|_)(TAG|VERSION|IMAGE|RELEASE|REF|SHA\d*|COMMIT|REV|REVISION|BRANCH|BUILD|DIGEST|ARTIFACT)(_(ID|NAME|URI))?$`)
)

// IsOfSession reports whether a variable describes the user's session, and so differs between terminals and checkouts.
func IsOfSession(name string) bool { return session().MatchString(name) }

// IsOfJob reports whether a CI service describes a job with the variable.
func IsOfJob(name string) bool { return job().MatchString(name) }

// IsOfRelease reports whether the name of a variable says that it identifies a release, as IMAGE_TAG does.
func IsOfRelease(name string) bool { return release().MatchString(name) }
