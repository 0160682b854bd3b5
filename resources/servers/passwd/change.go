package passwd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
)

// Change is the work needed to bring one account to its declared state.
type Change struct {
	kit.Change
	Account  model.Object
	Owner    func(model.Object) string // see model.Ask.Owner
	Programs []kit.Program
	Prepare  func() error // runs before Programs; may be nil
	// Amend or Finish, if set, runs after Programs with the updated accounts. Amend returns the argv of one more program,
	// or nil.
	Amend  func(*Table) []string
	Finish func(context.Context, *Table, *model.Effect) error
	Early  bool // see model.Ask.Planned.Early

	Inquiry
	// HandOver reports whether --next-login is set, and whether that login worked for another account. It may be nil.
	HandOver func() (isMeant, hasWorked bool)

	db  *Database
	ask model.Ask
}

// Inquiry runs read-only queries on the host, bound to one context.
type Inquiry struct {
	Query    func(argv ...string) (model.Exit, error) // runs a program that changes nothing
	ReadAnew func() (*Table, error)
}

// Inquire returns an Inquiry bound to ctx.
func (db *Database) Inquire(ctx context.Context) Inquiry {
	return Inquiry{
		Query: func(argv ...string) (model.Exit, error) {
			cmd := db.env.System(argv)
			cmd.Reply, cmd.Timeout = model.MaxReply, queryLimit
			return proc.Run(ctx, cmd)
		},
		ReadAnew: func() (*Table, error) {
			db.forget()
			return db.Read(ctx, model.Ask{}, Names{})
		},
	}
}

// ReadHelp returns what a program prints for --help, or "" if it cannot run.
func (q Inquiry) ReadHelp(program string) string {
	exit, _ := q.Query(program, "--help") // a missing program is reported when the change runs
	return string(exit.Reply)
}

// SSHD returns sshd's settings for a user, or its defaults if sshd is not installed. groups is nil if unknown.
func (c *Change) SSHD(user string, groups []string) sshd.Settings {
	return c.db.sshd.Read(c.ask.Moment()).Judge(user, groups)
}

// IsBlind reports whether programs such as sudo cannot be queried: without root, or with --no-guards.
func (c *Change) IsBlind() bool { return !c.db.env.Root || c.ask.SkipGuards }

// Departure returns model.Ask.Planned.Departure, or the zero value if the account is still declared.
func (c *Change) Departure() model.Departure {
	return *cmp.Or(c.ask.Planned.Departure, &model.Departure{})
}

// FindProof returns the fingerprint in settle's ownership record for o. It returns "" in a plan, or if there is no record.
func (c *Change) FindProof(o model.Object) string {
	if c.ask.Proof == nil {
		return ""
	}
	return c.ask.Proof(o)
}

// Inspect returns the local accounts and an empty Change, for other resource types that need to examine accounts.
func (db *Database) Inspect(ctx context.Context) (*Table, *Change, error) {
	t, err := db.Read(ctx, model.Ask{}, Names{})
	return t, &Change{db: db}, err
}

// Run appends a command to c.Programs. It does not run it yet.
func (c *Change) Run(argv ...string) { c.Programs = append(c.Programs, kit.Program{Argv: argv}) }

// Remove marks the change as the removal of the account with this id.
func (c *Change) Remove(id uint32) {
	c.Change.Remove()
	c.Binds = FormatID(id)
}

// Spec describes a resource that changes one account.
type Spec struct {
	DB        *Database
	Account   model.Object
	Names     Names // all accounts that Decide looks up
	Timeout   time.Duration
	Sensitive bool
	// Decide compares the account with its declaration and fills in c, leaving Action empty if they match. ahead is the
	// planned state, or nil in an apply.
	Decide func(t *Table, ahead *model.PlannedState, c *Change) error
}

// Drive returns the model.Spec that plans and applies s. It is marked Independent, so Decide must read and record planned
// state.
func (s *Spec) Drive() model.Spec {
	return &kit.Driver{Facts: model.About{Independent: true}, Sensitive: s.Sensitive, Turn: &s.DB.changing, Compare: s.compare, Recompare: true}
}

func (s *Spec) compare(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	c := &Change{
		Object: s.Account, Account: s.Account, Owner: ask.Owner, Early: ask.Planned.Early,
		Inquiry: s.DB.Inquire(ctx), db: s.DB, ask: ask,
	}
	if handOver := s.DB.env.HandOver; handOver != nil {
		c.HandOver = func() (bool, bool) { return handOver(ctx, ask.Preview) }
	}
	t, err := s.DB.Read(ctx, ask, s.Names)
	if err == nil {
		err = s.Decide(t, ask.Planned.State, c)
	}
	switch {
	case errors.Is(err, errNotAsked), errors.Is(err, model.ErrNotPermitted):
		return nil, &kit.UnreadError{What: fmt.Sprintf("%s (%s)", s.Account.Kind, err), Err: err}
	case err != nil:
		return nil, err
	}
	if err := s.DB.env.NeedRoot("changing " + s.Account.Kind + "s"); c.Action != model.NoAction && err != nil {
		c.Obstacles = append([]error{err}, c.Obstacles...)
	}
	if len(c.Programs) > 0 {
		cmd := s.DB.env.System(c.Programs[0].Argv)
		if _, err := proc.LookPath(cmd.Argv[0], cmd.Dir, cmd.Path); err != nil {
			c.Obstacles = append(c.Obstacles, fmt.Errorf("%w: install the package passwd (Debian), shadow-utils (Fedora) or shadow", err))
		}
	}
	c.Make = func(ctx context.Context, stage model.Stage, effect *model.Effect) error {
		if c.Action == model.ActionRemove {
			effect.Undo = s.undoRemoval(t)
		}
		return s.change(ctx, stage, effect, c)
	}
	return &c.Change, nil
}

func (s *Spec) change(ctx context.Context, stage model.Stage, effect *model.Effect, c *Change) (err error) {
	if c.Prepare != nil {
		err = c.Prepare()
	}
	for i := 0; err == nil && i < len(c.Programs); i++ {
		err = s.runProgram(ctx, stage, effect, c.Programs[i])
	}
	t, readErr := s.DB.Read(ctx, model.Ask{}, Names{})
	if readErr == nil && c.Action == model.ActionCreate && !t.has(s.Account) {
		// Creation failed. Drop the ownership record, so that settle never prunes an account that someone else creates
		// later.
		effect.Traces = []model.Trace{{Object: s.Account, How: model.TraceGone}}
	}
	if err = cmp.Or(err, readErr); err != nil {
		return err
	}
	return s.finish(ctx, stage, effect, c, t)
}

func (s *Spec) runProgram(ctx context.Context, stage model.Stage, effect *model.Effect, p kit.Program) error {
	defer s.DB.forget()
	p.Timeout = s.Timeout
	return s.DB.env.RunSystem(ctx, stage, effect, p)
}

func (s *Spec) finish(ctx context.Context, stage model.Stage, effect *model.Effect, c *Change, t *Table) error {
	if c.Finish != nil {
		return c.Finish(ctx, t, effect)
	}
	if c.Amend != nil {
		if argv := c.Amend(t); argv != nil {
			return s.runProgram(ctx, stage, effect, kit.Program{Argv: argv})
		}
	}
	return nil
}

// RefuseRemote returns the error for an attempt to change an account from a directory service.
func RefuseRemote(c *Change) error {
	return fmt.Errorf("%s comes from a directory service, and settle changes only local accounts: change it there (%s)", c.Account, model.DescribeCauses(c.Causes))
}

// RefuseID returns the error for an id, such as "uid 1000", that another account has.
func (c *Change) RefuseID(id string, holder model.Object) error {
	advice := "choose another one"
	if c.Owner != nil && c.Owner(holder) != "" {
		advice += ", or require " + c.Owner(holder) + " if that frees it"
	}
	return fmt.Errorf("%s belongs to the %s %s: %s", id, holder.Kind, holder.Name, advice)
}

// RefuseForCaller returns the error for a change that would lock out the user who runs settle.
func RefuseForCaller(action string) error {
	return fmt.Errorf("refusing to %s: %s runs settle through sudo, and would lose access; let another admin apply this", action, CallerBehindSu())
}

var (
	validName = model.Pattern(`^[A-Za-z0-9_][A-Za-z0-9_.@-]*\$?$`)
	number    = model.Pattern(`^[0-9]+$`)
)

// DecodeName returns the validated account name: the `user` or `group` property if set, otherwise the resource name.
// property is where errors about the name are reported.
func DecodeName(b *model.Body) (name, property string) {
	const longest = 32
	name, suggestion := b.Name, "name the resource after the account, or set "+b.Type
	if b.Has(b.Type) {
		name, property, suggestion = b.Text(b.Type), b.Type, "write letters, digits, _, . and -, starting with a letter"
	}
	switch {
	case name == "": // the loader reports it
	case !validName().MatchString(name) || number().MatchString(name):
		b.Refuse(property, fmt.Sprintf("%q is not a valid %s name", name, b.Type), suggestion)
	case len(name) > longest:
		b.Refuse(property, fmt.Sprintf("the %s name is longer than %d characters", b.Type, longest), "choose a shorter one")
	}
	return name, property
}

// DecodeID returns the `uid` or `gid` property, or nil if it is not set. Unless the account is absent, it claims the id, so
// that no other resource can declare it.
func (db *Database) DecodeID(b *model.Body, property string) *uint32 {
	const largest int64 = 1<<32 - 2
	v, ok := b.Values[property]
	if !ok {
		return nil
	}
	if v.Int < 0 || int64(v.Int) > largest {
		b.Refuse(property, fmt.Sprintf("%d is not a valid %s", v.Int, property), fmt.Sprintf("write a number from 0 to %d", largest))
		return nil
	}
	if b.Text("ensure") != "absent" {
		id := model.Object{Kind: property, Name: FormatID(uint32(v.Int))}
		b.Owns(property, id, model.Whole)
		db.reserve(id, !b.Off)
	}
	return new(uint32(v.Int))
}

// Everyone returns a dependency target that every user resource provides. An absent group depends on it, so it is removed
// after users have left it.
func Everyone() model.Object { return model.UserObject("") }

// UnknownID is the fingerprint recorded for an account before its id is known. An empty fingerprint would not be recorded.
const UnknownID = ","

// IsProof reports whether the fingerprints in an ownership record match id. A fingerprint is the id, optionally followed by
// a comma and more. If the newest has no id, because the run was killed while creating the account, any id matches.
func IsProof(proofs []string, id uint32) bool {
	for _, proof := range proofs {
		if text, _, _ := strings.Cut(proof, ","); text == FormatID(id) {
			return true
		}
	}
	return len(proofs) > 0 && (proofs[len(proofs)-1] == "" || proofs[len(proofs)-1][0] == ',')
}

// undoRemoval returns the model.Effect.Undo function that recreates a removed account from the table before.
func (s *Spec) undoRemoval(before *Table) func(context.Context) error {
	return func(ctx context.Context) error {
		s.DB.changing.Lock()
		defer s.DB.changing.Unlock()
		now, err := s.DB.Read(ctx, model.Ask{}, Names{})
		if err != nil {
			return err
		}
		for _, p := range listRecreation(s.Account, before, now) {
			if err := s.runProgram(ctx, model.Stage{}, &model.Effect{}, p); err != nil {
				return err
			}
		}
		return nil
	}
}
