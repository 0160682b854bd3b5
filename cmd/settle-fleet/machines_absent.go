package main

import (
	"context"
	"encoding/json"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// markAbsent repeats the roll call of a rollout for the machines that it has left behind. A
// controller stores none of its findings, and a status shows a crash only after two intervals.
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
		return // the missing answers say nothing about the machines
	}
	for _, m := range missing {
		m.Silent, m.Absent = true, true
	}
}
