package schedule

import "github.com/settle-cm/settle/cmd/internal/run/prune"

// A vetoRule returns a reason why the run cannot determine which objects are orphaned, or the zero Stay.
type vetoRule func(*Schedule) prune.Stay

// vetoRules disable all removals in a run. The first matching rule sets prune.Options.Veto, which prune/stay.go ranks among
// the other reasons to keep an object.
var vetoRules = []vetoRule{
	(*Schedule).findSelection,     // --only, --tags or --skip-tags
	(*Schedule).findReplacedFact,  // --fact or --facts-file
	(*Schedule).findOtherName,     // the host was applied under another name
	(*Schedule).findEmptyManifest, // the manifest has no resources
	(*Schedule).findFactFailure,   // a fact failed; last, because only this veto still expires removed users
}

func (s *Schedule) findVeto() prune.Stay {
	for _, rule := range vetoRules {
		if veto := rule(s); veto.IsSet() {
			return veto
		}
	}
	return prune.Stay{}
}

func (s *Schedule) findSelection() prune.Stay {
	if !s.Input.IsPartial {
		return prune.Stay{}
	}
	return prune.Stay{Why: prune.PartialRun, Text: "a run with --only, --tags or --skip-tags removes nothing"}
}

func (s *Schedule) findReplacedFact() prune.Stay {
	if !s.Input.ReplacesFact {
		return prune.Stay{}
	}
	return prune.Stay{Why: prune.ReplacedFact, Text: "a run that replaces a fact removes nothing"}
}

func (s *Schedule) findOtherName() prune.Stay {
	if s.Input.OtherName == "" {
		return prune.Stay{}
	}
	text := "this host has been applied as " + s.Input.OtherName + " too; --adopt gives it its present name"
	return prune.Stay{Why: prune.OtherHostName, Text: text}
}

func (s *Schedule) findEmptyManifest() prune.Stay {
	if len(s.Input.Review.Whole.Resources) > 0 || s.Input.Review.Confirmed {
		return prune.Stay{}
	}
	return prune.Stay{Why: prune.NoResources, Text: "the manifest has no resources; --prune confirms that"}
}

func (s *Schedule) findFactFailure() prune.Stay {
	fact := s.failedFact
	switch {
	case fact == nil:
		return prune.Stay{}
	case !s.areFactsOnlyBlocked():
		text := "a run that cannot read " + fact.Name + " removes nothing"
		return prune.Stay{Why: prune.UnreadFact, ID: fact.ID, Text: text}
	case s.Input.PruneNow: // an orphan may occupy the port that the failed resource needs
		return prune.Stay{}
	}
	text := "a failed resource keeps " + fact.Name + " from being read; --prune-now removes without waiting"
	return prune.Stay{Why: prune.BlockedFact, ID: fact.ID, Text: text}
}

// isFactVeto reports whether veto came from findFactFailure.
func isFactVeto(veto prune.Stay) bool {
	return veto.Why == prune.UnreadFact || veto.Why == prune.BlockedFact
}
