package walk

import (
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
)

// testdata/script/type_many.txtar has the calls themselves.
func TestWhenAnAnswerOfABatchIsValid(t *testing.T) {
	for _, row := range []struct {
		situation string
		age       time.Duration
		acts      bool
		want      string
	}{
		{situation: "nothing has happened since the call", age: -time.Hour, want: "answer"},
		{situation: "a guard has waited for cloud-init", age: time.Minute},
		{situation: "another job begins to act while the resource waits", age: -time.Hour, acts: true},
	} {
		c := &batch{
			nodes: []int{7}, answers: []model.BatchAnswer{{Text: []byte("answer")}},
			ended: time.Now().Add(-row.age), done: make(chan struct{}), cancel: func() {},
		}
		close(c.done)
		b := &batches{types: map[string]*batchedType{"cron": {nodes: []int{7}, specs: make([]model.Batchable, 1), current: c}}}
		await, got := b.take(t.Context(), "cron", 7), ""
		if row.acts {
			b.pause()
		}
		if await != nil {
			got = string(await().Text)
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", row.situation, got, row.want)
		}
	}
}
