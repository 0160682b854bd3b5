package operator

import (
	"cmp"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/model"
)

// planSchema identifies the format of a saved plan for ssh hosts. The format may only gain new keys.
const planSchema = "settle.ssh-plan/v1"

// Plan contains the saved plans of all hosts in a run. It has no HMAC of its own: each host computes HMACs with a key that
// never leaves that host.
type Plan struct {
	Schema   string        `json:"schema"`
	Version  string        `json:"version"` // settle's version
	Created  time.Time     `json:"created"`
	Manifest string        `json:"manifest"` // path as given
	Flags    plannedFlags  `json:"flags"`
	Hosts    []plannedHost `json:"hosts"`
}

// plannedFlags are the flags that an apply inherits from its saved plan. Variables and hook commands are omitted, because
// they may be secret.
type plannedFlags struct {
	SSH           []string              `json:"ssh,omitempty"`
	Hosts         []string              `json:"hosts,omitempty"`
	Limit         []string              `json:"limit,omitempty"`
	Sudo          bool                  `json:"sudo,omitempty"`
	AskSudo       bool                  `json:"ask_sudo,omitempty"`
	NextLogin     *string               `json:"next_login,omitempty"`
	AllowRelative bool                  `json:"allow_relative,omitempty"`
	Order         []string              `json:"order,omitzero"`
	Batch         *string               `json:"batch,omitempty"`
	MaxFailures   *project.FailureLimit `json:"max_failures,omitempty"`
	Unreachable   *string               `json:"unreachable,omitempty"`
}

type plannedHost struct {
	Host string `json:"host"`
	// Site and Origin derive from the checkout's path, and determine which state is used and what is pruned. The apply
	// reuses the plan's values.
	Site   string `json:"site"`
	Origin string `json:"origin"`

	Terms map[string]string `json:"terms"` // HMACs of the values from listTerms
	Plan  *model.SavedPlan  `json:"plan"`
}

// DecodePlan parses a saved plan for ssh hosts. It returns nil if text is anything else.
func DecodePlan(text []byte) *Plan {
	var p Plan
	isBroken := func(h plannedHost) bool {
		return h.Plan == nil || h.Plan.Schema != model.SavedSchema || h.Site == "." || !filepath.IsLocal(h.Site) || filepath.Base(h.Site) != h.Site
	}
	if json.Unmarshal(text, &p) != nil || p.Schema != planSchema || p.Manifest == "" || slices.ContainsFunc(p.Hosts, isBroken) {
		return nil
	}
	return &p
}

func (f *Flags) save() plannedFlags {
	p := plannedFlags{
		SSH: f.SSH, Limit: f.Limit, Sudo: f.Sudo, AskSudo: f.AskSudo, NextLogin: f.NextLogin, AllowRelative: f.AllowRelative,
		Order: f.Order, Batch: f.Batch, MaxFailures: f.MaxFailures, Unreachable: f.Unreachable,
	}
	if !f.isOfManifest {
		p.Hosts = f.Hosts
	}
	return p
}

// TakeFrom fills unset flags from a saved plan. The hosts reject explicit flags that conflict with the plan.
func (f *Flags) TakeFrom(plan *Plan) error {
	p := &plan.Flags
	if f.Self() != "" {
		return errors.New("the plan is for other machines, and " + f.describeSelf() + " runs on this one: make a plan with --as")
	}
	if f.Local {
		return errors.New("the plan is for other machines: leave --local out, or make a plan with --local")
	}
	if !f.IsRemote() {
		f.SSH, f.Hosts = p.SSH, p.Hosts
	}
	if f.Limit == nil {
		f.Limit = p.Limit
	}
	if f.Order == nil {
		f.Order = p.Order
	}
	if !f.isSudo() {
		f.Sudo, f.AskSudo = p.Sudo, p.AskSudo
	}
	f.NextLogin, f.AllowRelative = cmp.Or(f.NextLogin, p.NextLogin), f.AllowRelative || p.AllowRelative
	f.Batch, f.MaxFailures, f.Unreachable = cmp.Or(f.Batch, p.Batch), cmp.Or(f.MaxFailures, p.MaxFailures), cmp.Or(f.Unreachable, p.Unreachable)
	return nil
}
