package exec

import (
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// If all outputs of a command are empty, they are stamp files. Each run of that command then counts as a change for its
// subscribers, and for the commands that read such a file.

// recordRun gives stamp files a new token, and removes the token of other outputs. state is the LastState of that success.
func recordRun(outputs *inputfiles.Found, state string) {
	token := ""
	if outputs.AllEmpty {
		token = state + " " + strconv.FormatInt(time.Now().UnixNano(), 36)
	}
	outputs.SaveRun(token)
}

// repairRun renews a token that is older than the last success. The journal records a success at once, but the token is stored
// only at the end of a run, which may be killed.
func repairRun(outputs *inputfiles.Found, state string) {
	if outputs.Run != "" && !strings.HasPrefix(outputs.Run, state+" ") {
		recordRun(outputs, state)
	}
}

// describeNewAttributes returns why a command runs. paths is the result of listNewAttributes.
func describeNewAttributes(inputs *inputfiles.Found, paths []string) string {
	last, _ := readRecord(inputs, inputs.Sum)
	isRenewed := map[string]bool{}
	for digest, path := range inputs.StampFiles {
		isRenewed[path] = !last.has(digest)
	}
	var others []string
	for _, path := range paths {
		if !isRenewed[path] {
			others = append(others, path)
		}
	}
	if others == nil {
		return "input " + model.ListPaths(paths) + " was generated again"
	}
	return "input " + model.ListPaths(others) + " became executable or has a new symlink target"
}
