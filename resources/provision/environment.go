package provision

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

func (s *server) decodeEnvironment(b *model.Body) {
	var names []string
	for _, p := range b.Values["environment"].Pairs {
		s.env = append(s.env, p.Key+"="+p.Value.Text)
		names = append(names, p.Key)
	}
	s.surroundings.Variables = strings.Join(names, ", ")
}

// setVariables adds KEY=VALUE pairs to the environment of a command. PATH also selects the program. SETTLE_RUN_ID is not
// replaced, because it identifies the processes that a timeout ends.
func setVariables(cmd *model.Command, pairs []string) {
	for _, pair := range pairs {
		key, value, _ := strings.Cut(pair, "=")
		switch key {
		case "SETTLE_RUN_ID":
			continue
		case "PATH":
			cmd.Path = filepath.SplitList(value)
		}
		others := slices.DeleteFunc(slices.Clone(cmd.Env), func(have string) bool { return strings.HasPrefix(have, key+"=") })
		cmd.Env = append(others, pair)
	}
}

// findHelper returns an error if the helper has to run on this machine, and is not an executable program.
func (s *server) findHelper() error {
	if !s.runsHelperHere() {
		return nil
	}
	cmd := model.Command{Path: s.w.SearchPath(s.base)}
	setVariables(&cmd, s.env)
	_, err := proc.LookPath(s.helper[0], s.base.Dir, cmd.Path)
	return err
}
