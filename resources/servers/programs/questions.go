package programs

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/settle-cm/settle/model"
)

// listQuestions implements model.Type.ListQuestions: it returns the health checks to store for `settle check`.
func (k *kind) listQuestions() (questions []model.Question) {
	if len(k.judged) == 0 {
		return nil
	}
	_, folder := k.pack()
	for id, r := range k.judged {
		q := model.Question{ID: id, Kind: model.AskHealth}
		if !r.sensitive {
			q.Form, q.Program = []byte(r.encode("")), string(folder)
		}
		questions = append(questions, q)
	}
	return questions
}

// AskHealth runs a stored health check. It returns an error if the object is down or the script fails.
func (r *Runner) AskHealth(ctx context.Context, q model.Question) error {
	var c call
	if err := json.Unmarshal(q.Form, &c); err != nil {
		return fmt.Errorf("read the question: %w", err)
	}
	t, err := unpack([]byte(q.Program))
	if err != nil {
		return fmt.Errorf("read the copy of its type: %w", err)
	}
	named.LoadOrStore(c.Folder, t)
	object, _, err := r.decodeCall(q.Form, model.Object{}, "")
	if err != nil {
		return err
	}
	object.isOfUndo = false
	sign, err := object.callHealth(ctx)
	if err != nil {
		return err
	}
	return sign.Err
}
