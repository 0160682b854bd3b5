package provision

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/facts"
	"github.com/settle-cm/settle/providers/helper"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// Options are what the type needs from the program around it.
type Options struct {
	Command    func(base model.Base, argv []string) model.Command // builds a child command
	SearchPath func(base model.Base) []string                     // where its programs are looked for
	Conditions func(*model.Body) func(context.Context, model.Ask) (model.Decision, error)
	Disk       disk.Functions
	Redact     model.Redactor // removes the secrets of the manifest; nil: there are none
	Budget     *budget.Budget // for loading the manifest; may be nil
	Caches     *kit.Caches    // may be nil
	StateDir   string         // where keys wait that no reply has confirmed; "" is nowhere
	Travels    bool           // as in journal.Store
	BackupDir  string         // of this run; "" without state
	// ListRestoreFlags returns the flags that `settle restore` needs to find BackupDir, such as --state-dir. It may be nil.
	ListRestoreFlags func() []string

	// AskController calls model.Delegation.Serve on the controller. It is nil unless the run has come over ssh.
	AskController   func(ctx context.Context, id string, request []byte) ([]byte, error)
	LacksController bool // the run has --as, or is in a fleet
}

// world holds the state that all provisions of a run share.
type world struct {
	Options
	directories sync.Mutex // held to make one

	gathered struct {
		sync.Mutex
		*contract.Inventory
	}
	patterns sync.Map // the compiled expressions of cert_deny_list, by text
}

// facts gathers the facts of this machine once a run. Gathering takes longer than a
// helper, and a manifest may have a thousand provisions.
func (w *world) facts(ctx context.Context) (contract.Inventory, error) {
	w.gathered.Lock()
	defer w.gathered.Unlock()
	if w.gathered.Inventory == nil {
		gathered, err := facts.Gather(ctx)
		if err == nil {
			w.gathered.Inventory, err = contract.ParseInventory(gathered)
		}
		if err != nil {
			return contract.Inventory{}, err
		}
	}
	return *w.gathered.Inventory, nil
}

// server is one provision as declared.
type server struct {
	w        *world
	base     model.Base
	decide   func(context.Context, model.Ask) (model.Decision, error)
	creates  bool
	helper   []string
	text     string // the helper, for people
	identity string
	timeout  *time.Duration // nil: each command's own default
	site     string
	features contract.Features

	dir, config, ssldir string // absolute
	owner, group        string // "" is not declared
	hasSSLDir           bool   // ssldir is declared

	env          []string // KEY=VALUE
	surroundings model.Surroundings

	id    string // set only with helper_on: controller
	place helperPlace

	credentials
	description

	onShutdown, onUpgrade []string
	upgradeOptional       bool
	pauseFile             string
	sensitive             bool

	findOwner func(model.Object) string // Ask.Owner of the last Check, for Run; may be nil
}

// credentials are the keys and tokens that a provision names.
type credentials struct {
	jwt, verify              string // a file; a file or a key
	signingKey, signingToken string // files, "" for none
	validity                 time.Duration
	deny                     []*regexp.Regexp
}

// description says where the inventory and the version of the server come from.
type description struct {
	inventory        *contract.Inventory
	inventoryFile    string
	inventoryCommand []string
	version          string
	versionCommand   []string
}

const (
	helperTimeout  = 10 * time.Second // of the helper, when the resource has none
	commandTimeout = 5 * time.Minute  // of every other command
)

// process returns a command of the resource. The timeout of the resource replaces
// the default that the caller passes.
func (s *server) process(argv []string, timeout time.Duration) model.Command {
	if s.timeout != nil {
		timeout = *s.timeout
	}
	cmd := s.w.Command(s.base, argv)
	cmd.Timeout, cmd.Sensitive = timeout, s.sensitive
	setVariables(&cmd, s.env)
	return cmd
}

// shown returns a command as text for people. A sensitive resource shows none of it.
func (s *server) shown(argv []string) string {
	if s.sensitive {
		return hidden
	}
	return posix.Join(argv)
}

// outputOf runs the command of a property and returns its standard output. The
// error of a sensitive resource leaves out the output.
func (s *server) outputOf(ctx context.Context, property string, argv []string) ([]byte, error) {
	exit, err := helper.Asker(proc.Run)(ctx, s.process(argv, commandTimeout))
	if property == "version_command" && errors.Is(err, helper.ErrEmptyReply) && strings.TrimSpace(exit.Output) != "" {
		return []byte(exit.Output), nil // choria --version prints to standard error
	}
	var brief interface{ Brief() string }
	if s.sensitive && errors.As(err, &brief) {
		err = errors.New(brief.Brief())
	}
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", property, s.shown(argv), err)
	}
	return exit.Reply, nil
}

// hidden replaces a content that is never shown.
const hidden = "***"
