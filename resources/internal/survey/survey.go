// Package survey finds what an admin has made on a machine, subtracts what a manifest claims, and declares the rest.
// It only reads, and keeps no state.
//
// files.go has the rules by which it lists a file, and places.go the patterns. Package dpkg knows the dates, and package
// credentials the secrets. own.go and paragraphs.go decide which drafts get own: true.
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
	"github.com/settle-cm/settle/resources/internal/credentials"
	"github.com/settle-cm/settle/resources/internal/dpkg"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/passwd"
)

// survey is one look at the machine.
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
	trees    []string                 // checkouts and virtual environments, which are for the types
	speakers map[string]*finding      // by the paths that types speak for; nil for a path of the whole type
	wanted   map[string]*dpkg.Package // by package: the one that was installed by hand, and brings it

	gitAccounts []*passwd.User        // see leaveKeysToProgram
	made        map[model.Object]bool // the objects other than files that an admin has made, also the declared ones
	originals   map[string]*string    // see findOriginal
}

// finding is an object with its declaration.
type finding struct {
	model.Finding
	object   model.Object
	subject  string
	drafts   []model.Draft
	obstacle string   // why it has none
	file     *file    // nil for another object
	keys     []string // of a user
	head     *finding // of its paragraph; nil if it stands alone

	needs    []model.Object // are written with it; settle finds the order itself
	requires []model.Object // the same, with an edge
	notifies []model.Object

	isUnlisted bool // it is written only for a file: as its directory, or as what it notifies
	isPart     bool // a resource declares the rest of its object
	isBeside   bool // it lies in the tree of another object, which does not bring it back
	isData     bool // it is a directory that is declared without its content
	isAside    bool
	isChosen   bool
}

// The subjects that are no package, in the order in which a new machine needs them. The packages stand in the place of "".
var subjects = []string{"packages", "accounts", "system", "", "databases", "apps", "firewall"}

// Run surveys the machine.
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
		err = model.NewAdvice("the survey needs the records of dpkg, so it works only on Debian and Ubuntu", "name what to capture, such as /etc/nginx/nginx.conf or user#eve")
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

// findFirstBoot returns when the machine got its id, or when its installer ended.
func findFirstBoot() time.Time {
	return slices.MaxFunc([]time.Time{dates("/etc/machine-id").Written(), dates("/var/log/installer").Modified}, time.Time.Compare)
}

// dates returns the zero value for a missing entry.
func dates(path string) files.Dated {
	d, _ := files.ReadDates(path)
	return d
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// isByHand reports whether neither the image nor a package was at work on a path at a time.
func (s *survey) isByHand(path string, t time.Time) bool {
	return t.After(s.Since) && !s.db.WasWriting(path, t)
}

// add adds a finding, with a declaration that has no properties yet. It replaces an earlier one of the object.
func (s *survey) add(o model.Object, ref model.Ref, kind model.FindingKind, reason string) *finding {
	f := s.byObject[o]
	if f == nil {
		f = &finding{}
		s.all, s.byObject[o] = append(s.all, f), f
	}
	*f = finding{Finding: model.Finding{ID: ref.String(), Kind: kind, Reason: reason}, object: o, drafts: []model.Draft{{Ref: ref}}}
	return f
}

// set gives a property to the last declaration of a finding.
func set[T string | bool | int | uint32 | []string](f *finding, key string, v T) *model.Setting {
	text, _ := json.Marshal(v) // each of these types has a form in JSON
	d := &f.drafts[len(f.drafts)-1]
	d.Settings = append(d.Settings, model.Setting{Key: key, Value: text})
	return &d.Settings[len(d.Settings)-1]
}

// setUnless is set for a text that a new object would not have by itself.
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

// report lists the chosen findings, and keeps the remarks that are of interest.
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
