package file

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

// downloaded is a file whose checksum decides. It remembers its URL, and downloads a new one once:
// otherwise a forgotten checksum would keep the old version in silence.
type downloaded struct {
	*file
	compares bool // Run has to compare the new URL, as Check has found
}

// urlMark begins the word before the last state of the file, which identifies its checksum and its URL.
const urlMark = "url="

// spec returns the file, as a download where its checksum decides.
func (f *file) spec() model.Spec {
	if f.download == nil || f.download.Checksum.Hex == "" || f.onlyCreate {
		return f
	}
	return &downloaded{file: f}
}

// splitState returns the source in a last state, and the state of the file. The source is "" unless
// the state is of the declared checksum.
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

// Check is that of the file, and also finds a new URL.
func (f *downloaded) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	whole := ask.LastState
	var source string
	source, ask.LastState = f.splitState(whole)
	d, err := f.file.Check(ctx, ask)
	// With a diff, the content is downloaded in any case.
	f.compares = d.Diff == "" && download.IsOtherSource(source, f.download.Source(f.w.Redact))
	switch state := f.joinState(cmp.Or(d.LastState, ask.LastState)); {
	case err != nil || d.Act:
	case f.compares:
		d.Act, d.MayChange, d.Reason = true, true, download.NewSource
		d.Causes, d.Reversal = []model.Cause{{Kind: model.CauseManifestChanged, Property: "source"}}, &model.Reversal{}
	case ask.RemembersState && state != whole:
		d.LastState = state
	}
	return d, err
}

// Run compares a new URL before it changes anything.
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
