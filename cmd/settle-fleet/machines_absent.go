package main

import (
	"context"
	"encoding/json"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// markAbsent pings the machines that have an outdated release, and marks them absent if they do not reply. A rollout's own
// ping results are not stored, and a status reveals a crash only after two intervals.
func markAbsent(ctx context.Context, conn *bus.Conn, selector string, machines []machineStatus) {
	missing := map[string]*machineStatus{}
	for i := range machines {
		if m := &machines[i]; len(m.Behind) > 0 && m.Listens && !m.Silent {
			missing[m.Machine] = m
		}
	}
	request, err := json.Marshal(status.Request{Op: status.OpPing, Selector: selector})
	if err != nil || len(missing) == 0 {
		return
	}
	asking, stop := context.WithTimeout(ctx, answerLimit)
	defer stop()
	err = conn.Ask(asking, request, func(data []byte) bool {
		var answer status.Answer
		if json.Unmarshal(data, &answer) == nil {
			delete(missing, answer.Machine)
		}
		return len(missing) > 0
	})
	if err != nil || !conn.Connected() || ctx.Err() != nil {
		return // the ping itself failed, so missing replies mean nothing
	}
	for _, m := range missing {
		m.Silent, m.Absent = true, true
	}
}
