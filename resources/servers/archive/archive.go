// Package archive is the resource type for archives: downloaded, verified and
// unpacked. It remembers the checksum of the archive that was unpacked last, so
// that it needs no network while nothing is due. The functions that touch the
// machine are handed in.
package archive

import (
	"context"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Options are what the type needs from the program around it.
type Options struct {
	Disk     disk.Functions
	Download download.Functions
	// Stage makes a private directory beside a path, for a new tree of the path.
	Stage       func(path string, purge bool) (Staging, error)
	StateDir    string         // of settle, where nothing is unpacked; "": not known
	Purged      *sync.Map      // gets the archive (model.Ref) of each directory with purge; may be nil
	Copies      *sync.Map      // has the path of each file resource with a source, as a key; see file.Options; may be nil
	Redact      model.Redactor // removes the secrets of the manifest; nil: there are none
	RedactState model.Redactor // as in kit.Env

	TreeOwners *kit.TreeOwners // the defaults of owner and group for the unpacked entries; may be nil

	BackupDir     string      // as in file.Options
	ForbidsCopies func() bool // as in file.Options; may be nil
	// DeclaresSecret reports whether another resource writes a secret into the file at path. It may be nil.
	DeclaresSecret func(path string) bool
}

// Staging is a private directory beside a path, as functions.
type Staging struct {
	Root *os.Root // has the empty directory Tree
	// Place moves Tree to the path. Began reports whether the path was touched.
	Place func(ctx context.Context, p Placement) (began bool, err error)
	Close func() error // removes the directory
}

// Tree is the directory of a staging root that takes the path's place.
const Tree = "tree"

// Placement says how a staged tree takes its place.
type Placement struct {
	Purge    bool // the whole tree is exchanged, else it is merged
	UID, GID *uint32
}

// Type returns the archive type.
func Type(opts Options) model.Type {
	t := &types{Options: opts}
	return model.Type{
		Name:       "archive",
		Meaning:    "an archive: downloaded, verified by its checksum, and unpacked into a directory",
		More:       more,
		Example:    example,
		Properties: properties,
		Decode:     t.decode,
		Remove:     func(left model.Leftover) model.Spec { return leftover{t, left.Name} },
	}
}

// types is what all archives of a run share.
type types struct {
	Options
	places sync.Map // by extract_parent: *place
}

// place is a directory into which one or more archives are unpacked. The first one that the
// manifest declares makes the directory and removes the remains of a killed run.
type place struct{ archives atomic.Int32 }

// archive is one resource as declared. Paths are absolute and clean, so that they
// can be compared as texts.
type archive struct {
	*types
	base            model.Base
	absent          bool
	request         download.Request
	path            string // absolute; "": the archive is not kept
	format          string
	extract         string // absolute; "": download only
	part            string // of extract that it owns
	first           bool   // of those that are unpacked there
	strip           int
	purge           bool
	creates         []string // absolute
	cleanup         bool
	owner           string
	group           string
	sensitive       bool
	timeout         time.Duration
	checksOnRefresh bool // on_refresh: check
	stays           bool // undo: false

	backup    *bool                     // nil: only foreign files get a backup
	findProof func(model.Object) string // model.Ask.Proof, as Check was told; may be nil

	unfinished string // the run that left the tree incomplete, as Check was told
	byHand     bool   // --refresh asks for it, as Check was told

	hasNewSource bool // Check has found other content behind a file:// URL without a checksum
}

// keeps reports whether the archive itself stays at path.
func (a *archive) keeps() bool { return a.path != "" && !a.cleanup }

// About returns the facts that need no look at the machine. An archive that is
// unpacked is journaled: a killed run leaves a begin without an end, and the next run
// unpacks again whatever it finds.
func (a *archive) About() model.About {
	url := a.request.Address()
	about := model.About{Creates: len(a.creates) > 0, Journaled: a.extract != "", Shown: model.Display{Command: "download " + url}}
	switch {
	case a.absent:
		about = model.About{Shown: model.Display{Command: "remove " + a.path}}
	case a.extract != "":
		about.Shown.Command = "unpack " + url + " into " + a.extract
	}
	// Without a checksum, only the last state shows that the kept file is from another URL.
	about.KeepsState = !a.absent && a.extract == "" && a.request.Checksum.Hex == ""
	if path, ok := strings.CutPrefix(url, "file://"); ok && a.request.Checksum.Hex == "" {
		about.Files.Inputs, about.Files.Sources = []string{path}, []string{path}
	}
	return about
}

// isPrivate reports whether the content may be a secret: the archive is readable
// for its owner only then.
func (a *archive) isPrivate() bool {
	return a.sensitive || a.request.Password != "" || len(a.request.Headers) > 0
}
