package user

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/resources/servers/passwd"
)

// hasSessions reports whether systemd-logind tracks a session or a service manager of the user.
func hasSessions(uid uint32) bool {
	_, err := os.Stat("/run/systemd/users/" + passwd.FormatID(uid))
	return err == nil
}

// endSessions implements model.Usage.EndSessions. It spares the session that runs settle.
func endSessions(ctx context.Context, db *passwd.Database, name string) (bool, error) {
	host := db.Inquire(ctx)
	t, err := host.ReadAnew() // a rollback may have reopened the account
	if err != nil {
		return false, err
	}
	have := t.User(name)
	if have == nil || have.Expires != closedOn || !hasSessions(have.UID) {
		return false, nil
	}
	uid := passwd.FormatID(have.UID)
	own, _ := os.ReadFile("/proc/self/cgroup") // logind needs this file, too
	if !strings.Contains(string(own), "/user-"+uid+".slice/") {
		_, err := runLoginctl(host, "terminate-user", uid)
		if !hasSessions(have.UID) { // the user may have logged out meanwhile, and loginctl then fails
			return true, nil
		}
		return true, err
	}
	listed, err := runLoginctl(host, "show-user", "--property=Sessions", "--value", uid)
	others := slices.DeleteFunc(strings.Fields(listed), func(id string) bool {
		return strings.Contains(string(own), "/session-"+id+".scope")
	})
	if err != nil || len(others) == 0 {
		return false, err
	}
	_, err = runLoginctl(host, append([]string{"terminate-session"}, others...)...)
	return true, err
}

func runLoginctl(host passwd.Inquiry, args ...string) (string, error) {
	exit, err := host.Query(append([]string{"loginctl"}, args...)...)
	switch {
	case err != nil:
		return "", fmt.Errorf("loginctl %s: %w", args[0], err)
	case exit.Code != 0 || exit.Signal != "":
		return "", fmt.Errorf("loginctl %s: %s: %s", args[0], exit, strings.TrimSpace(exit.Output))
	}
	return string(exit.Reply), nil
}

// waitsForSessions reports whether the removal of an open account has to wait until endSessions has ended its processes.
func (c *comparison) waitsForSessions() bool {
	if !c.isClosed || c.isExpired() || c.isCaller() {
		return false
	}
	return hasSessions(c.have.UID) && c.refuseBusy("remove") != nil
}
