package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/signature"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// refusal is a release that must not be taken up, with its version.
type refusal struct {
	version int64
	n       int64 // of a refused rollout
	err     error
}

func (r *refusal) Error() string { return r.err.Error() }
func (r *refusal) Unwrap() error { return r.err }

// choose returns the verified release that is to be taken up, nil for none.
func (a *Agent) choose(ctx context.Context, r config.Release, src source.Source, news source.News, inForce *machine.InForce, s *status.Release) (*machine.Candidate, error) {
	signed, revert, version := news.Release, false, int64(0)
	if news.Rollout != nil {
		have := a.State.LinkedVersion(r.Name)
		choice, rollout, err := a.follow(r.Name, news.Rollout, have)
		if err != nil {
			var claimed struct{ N int64 } // not verified: it only tells the controller which text is meant
			_ = json.Unmarshal([]byte(news.Rollout.Text), &claimed)
			return nil, &refusal{n: claimed.N, err: err}
		}
		s.N = rollout.N
		stays := choice.Version == 0 || choice.Version == have
		if stays && have > 0 && inForce == nil {
			// Its directory is lost. The machine may have come to this version by a revert.
			choice = release.Choice{Version: have, Revert: true}
		} else if stays {
			if rollout.Version != have {
				a.Log.Info(choice.Why)
			}
			return nil, nil
		}
		version, revert = choice.Version, choice.Revert
		if signed, err = src.Release(ctx, r.Name, version); err != nil {
			return nil, err
		}
	}
	if signed == nil && version == 0 {
		return nil, nil
	}
	if signed == nil {
		return a.acceptKept(r.Name, version, revert)
	}
	return a.accept(r.Name, version, signed, inForce, revert)
}

// accept returns a signed release as a candidate when this machine may take it up, nil when
// it is in force already. version is the one that was asked for, 0 for any.
func (a *Agent) accept(name string, version int64, signed *release.Signed, inForce *machine.InForce, revert bool) (*machine.Candidate, error) {
	verified, signer, err := a.verify(signed)
	if err != nil {
		return nil, &refusal{version: version, err: err}
	}
	known, err := a.State.Known(name)
	if err != nil {
		return nil, err
	}
	if version != 0 && verified.Version != version {
		return nil, &refusal{version: version, err: fmt.Errorf("the release under version %d is %s", version, verified)}
	}
	if inForce != nil && inForce.Release.Version == verified.Version && inForce.Release.Digest == verified.Digest {
		return nil, nil
	}
	if err := known.Accept(verified, a.Config.Fleet, name, a.Now(), revert); err != nil {
		return nil, &refusal{version: verified.Version, err: err}
	}
	return &machine.Candidate{Release: verified, Signed: *signed, Signer: signer}, nil
}

// acceptKept returns a version that the source lacks and this machine has verified before. The
// rules for going back hold for it too: a source may withhold a release on purpose.
func (a *Agent) acceptKept(name string, version int64, revert bool) (*machine.Candidate, error) {
	r, text, signer, err := a.State.Kept(name, version)
	if err != nil || r == nil {
		return nil, cmp.Or(err, fmt.Errorf("release %s@%d is not on the server", name, version))
	}
	known, err := a.State.Known(name)
	if err != nil {
		return nil, err
	}
	if err := known.Accept(r, a.Config.Fleet, name, a.Now(), revert); err != nil {
		return nil, &refusal{version: version, err: err}
	}
	return &machine.Candidate{Release: r, Signed: *text, Signer: signer}, nil
}

// follow verifies a rollout, remembers it and returns what it means here.
func (a *Agent) follow(name string, signed *release.Signed, inForce int64) (release.Choice, *release.Rollout, error) {
	signers, err := a.signers()
	if err != nil {
		return release.Choice{}, nil, err
	}
	text := []byte(signed.Text)
	if _, err := signers.Verify(text, signed.Signatures, release.RolloutNamespace, a.Now()); err != nil {
		return release.Choice{}, nil, fmt.Errorf("the rollout is not accepted: %w", err)
	}
	r, err := release.ParseRollout(text)
	if err != nil {
		return release.Choice{}, nil, err
	}
	known, err := a.State.Known(name)
	if err == nil {
		err = known.AcceptRollout(text, r, a.Config.Fleet, name)
	}
	if err == nil && r.N > known.RolloutN {
		err = a.State.SaveKnown(name, known.FollowRollout(text, r))
	}
	return release.Pick(a.Config.Machine, a.Labels, r, inForce), r, err
}

// CatchUp calls heard with the rollout of each name, or with nil when it cannot be read. The
// server does not repeat what it announced while this machine had no connection.
func (a *Agent) CatchUp(ctx context.Context, heard func(name string, rollout *release.Signed)) {
	ctx, stop := context.WithTimeout(ctx, lookLimit)
	defer stop()
	for _, r := range a.Config.Releases {
		if news, err := a.Conn.Look(ctx, r.Name); err != nil || news.Rollout != nil {
			heard(r.Name, news.Rollout)
		}
	}
}

// Meant reports whether a rollout that was just written changes the version of this machine,
// and over which time such machines spread their rounds. Most writes open a wave to others:
// without this look each of them would start a run on every machine of a fleet.
func (a *Agent) Meant(name string, signed *release.Signed) (spread time.Duration, meant bool) {
	if !slices.ContainsFunc(a.Config.Releases, func(r config.Release) bool { return r.Name == name && r.From == "nats" }) {
		return 0, false
	}
	spread = a.Config.FetchSpread
	inForce, err := a.State.InForce(name)
	if err != nil || signed == nil {
		return spread, true // the round reports the problem
	}
	var have int64
	if inForce != nil {
		have = inForce.Release.Version
	}
	choice, r, err := a.follow(name, signed, have)
	if err != nil {
		return spread, true
	}
	if wave, err := model.ParseDuration(r.Spread); err == nil && r.Spread != "" {
		spread = min(spread, wave)
	}
	return spread, choice.Version != 0 && choice.Version != have
}

// verify checks the signature of a release before anything in it is believed.
func (a *Agent) verify(signed *release.Signed) (*release.Release, string, error) {
	signers, err := a.signers()
	if err != nil {
		return nil, "", err
	}
	signer, err := signers.Verify([]byte(signed.Text), signed.Signatures, release.Namespace, a.Now())
	if err != nil {
		return nil, "", fmt.Errorf("the release is not accepted: %w", err)
	}
	r, err := release.Parse([]byte(signed.Text))
	return r, signer, err
}

// signers reads the file at every use, so that a new one counts at once.
func (a *Agent) signers() (*signature.Signers, error) {
	text, err := bounded.ReadFile(a.Config.Signers, bounded.Text)
	if err != nil {
		return nil, fmt.Errorf("read allowed signers: %w", err)
	}
	signers, err := signature.ParseSigners(text)
	if err != nil {
		return nil, fmt.Errorf("read allowed signers %s: %w", a.Config.Signers, err)
	}
	return signers, nil
}
