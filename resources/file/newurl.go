package file

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

// downloaded is a file with a URL `source` and a `checksum`. It records the URL, and downloads once when the URL changes.
// Otherwise, forgetting to update `checksum` would silently keep the old version.
type downloaded struct {
	*file
	compares bool // Check found a changed URL, which Run must download and compare
}

// urlMark starts the prefix of the stored last state that identifies the checksum and the URL.
const urlMark = "url="

// spec returns f, wrapped in downloaded if a checksum determines whether to download.
func (f *file) spec() model.Spec {
	if f.download == nil || f.download.Checksum.Hex == "" || f.onlyCreate {
		return f
	}
	return &downloaded{file: f}
}

// splitState splits a stored last state into the URL's hash and the file's own state. source is "" if the state was stored
// for another checksum.
func (f *downloaded) splitState(state string) (source, rest string) {
	if !strings.HasPrefix(state, urlMark) {
		return "", state
	}
	word, rest, _ := strings.Cut(state, " ")
	if source, ok := strings.CutPrefix(word, f.mark()); ok {
		return source, rest
	}
	return "", rest
}

func (f *downloaded) joinState(rest string) string {
	return f.mark() + f.download.Source(f.w.Redact) + " " + rest
}

func (f *downloaded) mark() string {
	return urlMark + f.w.env.Sum(f.download.Checksum.String()) + ":"
}

// Check runs the file's Check, and also detects a changed URL.
func (f *downloaded) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	whole := ask.Last.State
	var source string
	source, ask.Last.State = f.splitState(whole)
	d, err := f.file.Check(ctx, ask)
	// If there is a diff, the content is downloaded anyway.
	f.compares = d.Diff == "" && download.IsOtherSource(source, f.download.Source(f.w.Redact))
	switch state := f.joinState(cmp.Or(d.LastState, ask.Last.State)); {
	case err != nil || d.Act:
	case f.compares:
		d.Act, d.MayChange, d.Reason = true, true, download.NewSource
		d.Causes, d.Reversal = []model.Cause{{Kind: model.CauseManifestChanged, Property: "source"}}, &model.Reversal{}
	case ask.RemembersState && state != whole:
		d.LastState = state
	}
	return d, err
}

// Run verifies a changed URL against the checksum before it changes anything.
func (f *downloaded) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if f.compares {
		if again, err := f.compareURL(ctx, stage); err != nil {
			return model.Effect{Again: again}, err
		}
	}
	_, stage.LastState = f.splitState(stage.LastState)
	effect, err := f.file.Run(ctx, stage)
	if err == nil && stage.RemembersState {
		effect.LastState = f.joinState(effect.LastState)
	}
	if f.compares && effect.Unchanged {
		effect.Reason = download.SameContent
	}
	return effect, err
}

func (f *downloaded) compareURL(ctx context.Context, stage model.Stage) (again bool, err error) {
	if f.timeout > 0 {
		limited, cancel := context.WithTimeoutCause(ctx, f.timeout, fmt.Errorf("%w after %s", model.ErrTimedOut, f.timeout))
		defer cancel()
		ctx = limited
	}
	request := *f.download
	request.Progress = download.ShowProgress(stage.Output)
	if again, err = f.w.Download.Compare(ctx, request); f.sensitive {
		err = request.HideURL(err)
	}
	return again, err
}
