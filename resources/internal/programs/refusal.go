package programs

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// connection returns the SSH_CONNECTION of the run, or "".
func (r *Runner) connection() string { return cmp.Or(r.getenv("SSH_CONNECTION"), findConnection()) }

// locateRefusal returns the file with the connection for whose sake a change of the object was refused, or "" where
// that is not kept. A timer has no connection, and would make the change that locks this admin out.
func (r *resource) locateRefusal() string {
	if r.Edition < 3 || r.env.StateDir == "" {
		return ""
	}
	sum := sha256.Sum256(fmt.Append(nil, r.object))
	return filepath.Join(r.env.StateDir, fmt.Sprintf("refused-%x", sum[:8]))
}

// recallConnection returns the variable for a run without a connection of its own, if there was such a refusal.
func (r *resource) recallConnection() []string {
	path := r.locateRefusal()
	if path == "" || r.connection() != "" {
		return nil
	}
	connection, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	return []string{"SSH_CONNECTION=" + string(connection)}
}

// rememberRefusal keeps the connection of an apply while get refuses with the address of its client.
func (r *resource) rememberRefusal(ask model.Ask, refusals []string) error {
	path := r.locateRefusal()
	client, _, _ := strings.Cut(r.connection(), " ")
	namesClient := func(text string) bool { return client != "" && strings.Contains(text, client) }
	switch {
	case path == "" || !ask.RemembersState || ask.Preview || ask.IsSecondLook:
	case len(refusals) == 0:
		_ = os.Remove(path) // there is mostly none
	case slices.ContainsFunc(refusals, namesClient):
		return os.WriteFile(path, []byte(r.connection()), 0o600)
	}
	return nil
}
