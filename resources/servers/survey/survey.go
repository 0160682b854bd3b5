// Package survey implements the scan behind `settle capture`. It finds what an admin set up by hand on a host, subtracts
// what the manifest already declares, and drafts resources for the rest. It only reads, and keeps no state.
// resources.Survey calls it; start at Run.
//
// Terms:
//   - finding: a file, package, account or other object that the manifest does not cover
//   - draft: a resource generated for a finding
//   - set aside: filtered out, for example because it came with the OS image or a package
//   - gap: something that could not be examined
//   - subject: the generated file, captured/SUBJECT.yaml, that a draft goes into
//   - paragraph: adjacent drafts that are meant to be deleted together
//
// files.go has the rules for files, and places.go the path patterns. own.go and paragraphs.go decide on `own: true` and
// paragraphs.
package survey

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/credentials"
	"github.com/settle-cm/settle/resources/servers/dpkg"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// survey is the state of one scan of the host.
type survey struct {
	model.Capture
	ask      model.SurveyAsk
	env      *kit.Env
	db       *dpkg.Database
	accounts *passwd.Table
	cover    cover
	secrets  credentials.Finder

	all      []*finding
	byObject map[model.Object]*finding
	visited  map[string]bool
	trees    []string                 // git checkouts and Python virtualenvs, left to the `git` and `pip` types
	speakers map[string]*finding      // paths managed by other resource types, with their finding, if any
	wanted   map[string]*dpkg.Package // package name to the manually installed package that pulls it in

	gitAccounts []*passwd.User        // see leaveKeysToProgram
	made        map[model.Object]bool // non-file objects created by hand, including declared objects
	originals   map[string]*string    // cache for findOriginal
}

// finding is an object found on the host, with the resources drafted for it.
type finding struct {
	model.Finding
	object   model.Object
	subject  string
	drafts   []model.Draft
	obstacle string   // why no resource can be written for it, or ""
	file     *file    // nil unless the object is a path
	keys     []string // a user's ssh keys
	head     *finding // the main finding of its paragraph (group of drafts), or nil

	needs    []model.Object // captured with it; settle infers the order
	requires []model.Object // captured with it, and listed in `require`
	notifies []model.Object

	isUnlisted bool // not reported; captured only as a file's directory or `notify` target
	isPart     bool // the manifest already declares part of the object
	isBeside   bool // inside another object's tree, but not recreated by that object
	isData     bool // a directory that is captured without its content
	isAside    bool
	isChosen   bool
}

// subjects lists the generated YAML files in the order in which a new host needs them. "" marks the position of the
// per-package files.
var subjects = []string{"packages", "accounts", "system", "", "databases", "apps", "firewall"}

// Run scans the host and returns the findings, with draft resources if ask requests them.
func Run(ctx context.Context, env *kit.Env, ask model.SurveyAsk) (model.Capture, error) {
	s := &survey{ask: ask, env: env, db: dpkg.Read(), byObject: map[model.Object]*finding{}, visited: map[string]bool{}}
	s.cover, s.made, s.originals = newCover(ask, s.db), map[model.Object]bool{}, map[string]*string{}
	s.SetAside, s.ask.Refs = map[model.SurveyRule][]string{}, s.cover.spellRefs(ask.Refs)
	var err error
	s.accounts, _, err = passwd.New(env).Inspect(ctx)
	if err != nil {
		return s.Capture, err
	}
	switch {
	case exists("/etc/debian_version") && s.db.Packages != nil:
		err = s.lookAround(ctx)
	case ask.Refs == nil:
		err = model.NewAdvice("scanning the machine needs dpkg's database, so it works only on Debian and Ubuntu", "name what to capture, such as /etc/nginx/nginx.conf or user#eve")
	}
	if err != nil {
		return s.Capture, err
	}
	s.lookAtRefs(ctx)
	s.followPaths(ctx)
	s.askTypes(ctx)
	s.nameUnvisited()
	s.connectFiles()
	s.readUnits(ctx)
	s.subtract(ctx)
	s.choose()
	if ask.All || ask.Refs != nil {
		s.declareChosen(ctx)
	}
	if ask.Own && ask.Refs == nil {
		s.findOwnable(ctx)
	}
	s.nameNeeded()
	s.nameDiffering(ctx)
	s.report()
	return s.Capture, context.Cause(ctx)
}

func (s *survey) lookAround(ctx context.Context) error {
	s.Since = s.ask.Since
	if s.Since.IsZero() {
		s.Since = findFirstBoot()
	}
	switch {
	case s.Since.IsZero():
		return model.NewAdvice("the first boot is not known, because /etc/machine-id is missing", "give the date of the image with --since")
	case s.db.LogBegins.IsZero():
		s.addGap(dpkg.LogFile, "it is missing or empty: packages and their files are dated by a guess, and removed packages are not seen")
	case !s.db.IsLogged(s.Since):
		s.addGap(dpkg.LogFile, "it begins on "+s.db.LogBegins.Format(time.DateOnly)+": before that, packages and their files are dated by a guess, and removed packages are not seen")
	}
	err := s.findPackages(ctx)
	s.findAccounts()
	s.findFiles(ctx)
	s.dropUnpurged()
	s.findRemovals()
	s.findHostLines()
	s.findSwitchedUnits()
	return errors.Join(err, s.accounts.ShadowErr)
}

// findFirstBoot returns when /etc/machine-id was written or the installer finished, whichever is later.
func findFirstBoot() time.Time {
	return slices.MaxFunc([]time.Time{dates("/etc/machine-id").Written(), dates("/var/log/installer").Modified}, time.Time.Compare)
}

// dates returns a path's metadata and timestamps, or the zero value if it is missing.
func dates(path string) files.Dated {
	d, _ := files.ReadDates(path)
	return d
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// isByHand reports whether a change to path at time t was manual: later than the OS image, and not made by a package.
func (s *survey) isByHand(path string, t time.Time) bool {
	return t.After(s.Since) && !s.db.WasWriting(path, t)
}

// add adds a finding with an empty draft resource, replacing any earlier finding for the object.
func (s *survey) add(o model.Object, ref model.Ref, kind model.FindingKind, reason string) *finding {
	f := s.byObject[o]
	if f == nil {
		f = &finding{}
		s.all, s.byObject[o] = append(s.all, f), f
	}
	*f = finding{ID: ref.String(), Kind: kind, Reason: reason, object: o, drafts: []model.Draft{{Ref: ref}}}
	return f
}

// set adds a property to the finding's last draft resource.
func set[T string | bool | int | uint32 | []string](f *finding, key string, v T) *model.Setting {
	text, _ := json.Marshal(v) // cannot fail for these types
	d := &f.drafts[len(f.drafts)-1]
	d.Settings = append(d.Settings, model.Setting{Key: key, Value: text})
	return &d.Settings[len(d.Settings)-1]
}

// setUnless calls set unless text equals the default, usual.
func setUnless(f *finding, key, text, usual string) {
	if text != usual {
		set(f, key, text)
	}
}

func (s *survey) setAside(id string, rule model.SurveyRule) {
	s.SetAside[rule] = append(s.SetAside[rule], id)
}

func (s *survey) addGap(id, reason string) {
	s.Gaps = append(s.Gaps, model.Remark{ID: id, Reason: reason})
}

func (s *survey) addData(id, reason string) {
	s.Data = append(s.Data, model.Remark{ID: id, Reason: reason})
}

func (s *survey) refuse(id, reason string) {
	s.Refused = append(s.Refused, model.Remark{ID: id, Reason: reason})
}

func (s *survey) addUnread(path string, err error) {
	s.addGap(path, "it cannot be read: "+model.WithoutPath(err).Error())
}

// report fills in s.Findings, and drops the remarks that are ignored, not requested or covered by the manifest.
func (s *survey) report() {
	for _, name := range slices.Sorted(maps.Keys(s.db.Unread)) {
		s.addUnread(name, s.db.Unread[name])
	}
	s.Findings, s.Needed = []model.Finding{}, append([]model.Remark{}, s.Needed...)
	for _, f := range s.all {
		if f.isChosen && !f.isUnlisted {
			s.Findings = append(s.Findings, f.Finding)
		}
	}
	s.Data = slices.DeleteFunc(s.Data, s.cover.hasRemarked)
	s.Identity = slices.DeleteFunc(s.Identity, s.cover.hasRemarked)
	for _, list := range []*[]model.Remark{&s.Data, &s.Identity, &s.Gaps, &s.Differing, &s.Unpurged} {
		*list = slices.DeleteFunc(append([]model.Remark{}, *list...), func(r model.Remark) bool {
			return s.cover.ignores(r.ID) || !s.isAskedFor(r.ID) && !s.isOfNamedGitAccount(r.ID)
		})
	}
}
