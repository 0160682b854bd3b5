package prune_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// A reviewCase asks what a review writes to the journal, and which objects it finds left behind.
type reviewCase struct {
	name         string
	declared     declared
	recorded     recorded
	run          changes
	writes, left string
}

func describeLeftover(l *prune.Leftover) string {
	text := l.String()
	if l.HasMoved {
		text += " has moved"
	}
	if l.IsInTheWay {
		text += " is in the way"
	}
	if l.GoesWithAccount {
		text += " goes with its account"
	}
	return text
}

func testReviews(t *testing.T, cases []reviewCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			opts := options(c.declared, c.recorded, c.run...)
			records := prune.Review(opts)
			if got := describeAll(records.Changed, describe); got != c.writes {
				t.Errorf("writes %q, want %q", got, c.writes)
			}
			if got := describeAll(records.Leftovers, describeLeftover); got != c.left {
				t.Errorf("left are %q, want %q", got, c.left)
			}
			if diff := cmp.Diff(options(nil, c.recorded).Creations, opts.Creations); diff != "" {
				t.Errorf("the review has changed its input:\n%s", diff)
			}
			opts.Creations = records.Creations
			if again := prune.Review(opts).Changed; len(again) > 0 {
				t.Errorf("a second review writes %s", describeAll(again, describe))
			}
		})
	}
}

func TestReviewOfFiles(t *testing.T) {
	same := declared{file("old", "/srv/old")}
	parent := part(madeDirectory("old", "/srv"), model.PartParent)
	replaces := with(directory("old", "/srv/old"), func(r *model.Resource) { r.Path.Replaces = true })
	const leaves = "file#old /srv/old left at 100"
	testReviews(t, []reviewCase{
		{name: "a converged run writes nothing", declared: same, recorded: recorded{old}},
		{name: "a resource is deleted", recorded: recorded{old}, writes: leaves, left: "/srv/old"},
		{name: "the record keeps the time at which the object left", recorded: recorded{leftAt(old, 50)}, left: "/srv/old"},
		{name: "a path changes", declared: declared{file("old", "/srv/new")}, recorded: recorded{old}, writes: leaves, left: "/srv/old"},
		{name: "a resource is renamed", declared: declared{file("new", "/srv/old")}, recorded: recorded{old}, writes: "file#new /srv/old"},
		{name: "a restored file is declared again", declared: same, recorded: recorded{restored(leftAt(old, 50))}, writes: "file#old /srv/old"},
		{
			name: "another type takes a file over, and only the first can remove it", declared: declared{resource("archive#a", owns(at("/srv/old")))},
			recorded: recorded{restored(leftAt(old, 50))}, writes: "file#old /srv/old",
		},
		{
			name:     "of two owners of a path, the one of the same type gets the record",
			declared: declared{resource("archive#a", owns(at("/srv/old"))), file("new", "/srv/old")}, recorded: recorded{old}, writes: "file#new /srv/old",
		},
		{name: "of two owners of one type, its own resource keeps the record", declared: declared{file("new", "/srv/old"), same[0]}, recorded: recorded{old}},
		{
			name: "a resource that only reads the file does not own it", declared: declared{resource("file#a", needs(at("/srv/old")))},
			recorded: recorded{old}, writes: leaves, left: "/srv/old",
		},
		{
			name:     "another type that may create the path does not own it",
			declared: declared{user("ann", claim(model.ClaimProvides, at("/srv/old"), model.Whole))},
			recorded: recorded{old}, writes: leaves, left: "/srv/old",
		},
		{
			name:     "a user still owns the group that it has brought along",
			declared: declared{user("ann", claim(model.ClaimProvides, model.GroupObject("ann"), model.Whole))},
			recorded: recorded{made("user#ann", model.GroupObject("ann"))},
		},
		{
			name: "the path is spelled through a link", declared: declared{file("old", "/www/old")}, recorded: recorded{old},
			run: changes{linked("/www", "/srv")},
		},
		{
			name: "a line that edits the file through a link does not own it", declared: declared{line("a", "/www/old", "x")}, recorded: recorded{old},
			run: changes{linked("/www", "/srv")}, writes: leaves, left: "/srv/old",
		},
		{
			name: "a file becomes a directory", declared: declared{directory("old", "/srv/old")}, recorded: recorded{old},
			writes: leaves, left: "/srv/old is in the way",
		},
		{
			name: "a directory becomes a file", declared: same, recorded: recorded{madeDirectory("old", "/srv/old")},
			writes: leaves, left: "/srv/old is in the way",
		},
		{
			name: "a file becomes the directory of a new path", declared: declared{file("new", "/srv/old/new")}, recorded: recorded{old},
			writes: leaves, left: "/srv/old is in the way",
		},
		{name: "without prune, nothing makes room", declared: declared{directory("old", "/srv/old")}, recorded: recorded{old}, run: changes{withoutPrune}},
		{name: "a resource that replaces the other kind needs no room", declared: declared{replaces}, recorded: recorded{old}},
		{name: "a file without a proof is of no known kind", declared: declared{directory("old", "/srv/old")}, recorded: recorded{made("file#old", at("/srv/old"))}},
		{name: "what settle has only found makes no room", declared: declared{directory("old", "/srv/old")}, recorded: recorded{found(old)}},
		{name: "a parent is still in use", declared: declared{file("new", "/srv/new")}, recorded: recorded{parent}},
		{name: "a restored parent is in use again", declared: declared{file("new", "/srv/new")}, recorded: recorded{restored(parent)}, writes: "file#old /srv parent"},
		{name: "a parent leaves with the last path below it", recorded: recorded{parent}, writes: "file#old /srv parent left at 100", left: "/srv"},
		{
			name: "an archive is unpacked elsewhere", declared: declared{tree("archive#a", "/opt/new")}, recorded: recorded{found(made("archive#a", at("/opt/old")))},
			writes: "archive#a /opt/old found left at 100", left: "/opt/old has moved",
		},
		{
			name: "a rival is noted when the object leaves", recorded: recorded{old}, run: changes{rival("/other.yaml")},
			writes: leaves + " of /other.yaml", left: "/srv/old",
		},
	})
}

func TestReviewOfCopiesAndLines(t *testing.T) {
	copied := part(madeFile("tree", "/srv/t/sub/a"), model.PartCopy)
	db := madeLine("db", "/etc/hosts", "db")
	rematched := with(line("db", "/etc/hosts", "other match"), func(r *model.Resource) { r.Spec = spec{keeps: []string{"/etc/hosts"}} })
	const copyLeaves = "file#tree /srv/t/sub/a copy left at 100"
	testReviews(t, []reviewCase{
		{name: "the source still has the copy", declared: declared{tree("file#tree", "/srv/t", "/srv/t/sub/a")}, recorded: recorded{copied}},
		{
			name: "a tree is a directory, and its copy is not in its way", recorded: recorded{copied},
			declared: declared{with(tree("file#tree", "/srv/t", "/srv/t/sub/a"), func(r *model.Resource) {
				r.Path = &model.Path{IsDirectory: true}
			})},
		},
		{name: "the directory of a tree is no copy", declared: declared{tree("file#tree", "/srv/t")}, recorded: recorded{madeDirectory("tree", "/srv/t")}},
		{name: "the source has lost the copy", declared: declared{tree("file#tree", "/srv/t")}, recorded: recorded{copied}, writes: copyLeaves, left: "/srv/t/sub/a"},
		{
			name: "a tree of another type has the path", declared: declared{tree("archive#a", "/srv/t", "/srv/t/sub/a")}, recorded: recorded{copied},
			writes: copyLeaves, left: "/srv/t/sub/a",
		},
		{
			name: "a tree takes over a declared file", declared: declared{tree("file#tree", "/srv", "/srv/old")}, recorded: recorded{old},
			writes: "file#tree /srv/old copy",
		},
		{
			name: "the tree is spelled through a link", declared: declared{tree("file#tree", "/www/t", "/www/t/sub/a")}, recorded: recorded{copied},
			run: changes{linked("/www", "/srv")},
		},
		{name: "a line is still declared", declared: declared{line("db", "/etc/hosts", "db")}, recorded: recorded{db}},
		{
			name: "a line has the same text under another match", declared: declared{rematched}, recorded: recorded{db},
			writes: "line#db /etc/hosts piece; drop /etc/hosts piece",
		},
		{
			name: "a line has another text and another match", declared: declared{line("db", "/etc/hosts", "other match")}, recorded: recorded{db},
			writes: "line#db /etc/hosts piece left at 100", left: "/etc/hosts",
		},
		{name: "a line ends with the content that replaces it", declared: declared{file("hosts", "/etc/hosts")}, recorded: recorded{db}, writes: "drop /etc/hosts piece"},
		{
			name: "a file that a line has created belongs to the remaining lines", declared: declared{line("www", "/etc/hosts", "www")},
			recorded: recorded{part(made("line#db", at("/etc/hosts")), model.PartParent)}, writes: "line#www /etc/hosts parent",
		},
	})
}

func TestReviewOfKeep(t *testing.T) {
	data, record := kept(directory("data", "/srv/data")), keptRecord("data", "/srv/data")
	const recordsData, dropsData = "file#data /srv/data found keep", "drop /srv/data"
	testReviews(t, []reviewCase{
		{name: "keep makes a created file the operator's", declared: declared{kept(file("old", "/srv/old"))}, recorded: recorded{old}, writes: "drop /srv/old"},
		{name: "keep on a resource that is off", declared: declared{off(kept(file("old", "/srv/old")), "false")}, recorded: recorded{old}, writes: "drop /srv/old"},
		{
			name: "keep also gives up the parents", declared: declared{kept(file("old", "/srv/old"))},
			recorded: recorded{part(madeDirectory("old", "/srv"), model.PartParent)}, writes: "drop /srv parent",
		},
		{
			name: "keep gives up the former place of an archive", declared: declared{kept(tree("archive#a", "/opt/new"))},
			recorded: recorded{found(made("archive#a", at("/opt/old")))}, writes: "drop /opt/old",
		},
		{name: "a directory of data is recorded for a later purge", declared: declared{data}, writes: recordsData},
		{name: "a file needs no record without a purge", declared: declared{kept(file("a", "/srv/a"))}},
		{name: "a file is recorded once beside a purge", declared: declared{kept(file("a", "/srv/a", owns(at("/srv/a")))), purged("srv", "/srv")}, writes: "file#a /srv/a found keep"},
		{name: "a line or an account is no entry of a purge", declared: declared{kept(line("a", "/srv/a", "x")), kept(user("ann")), purged("srv", "/srv")}},
		{name: "a path that the resource only reads", declared: declared{kept(resource("exec#a", needs(at("/srv/a")))), purged("srv", "/srv")}},
		{name: "a path with a secret is not recorded", declared: declared{kept(directory("data", "/srv/s3cret"))}},
		{name: "the record outlives its resource", recorded: recorded{record}, run: changes{existing("/srv/data")}},
		{name: "the record ends with the path", recorded: recorded{record}, writes: dropsData},
		{name: "the resource has lost keep", declared: declared{directory("data", "/srv/data")}, recorded: recorded{record}, writes: dropsData},
		{
			name: "the resource has moved", declared: declared{directory("data", "/srv/new")}, recorded: recorded{record},
			run: changes{existing("/srv/data")}, writes: dropsData,
		},
		{name: "the resource is renamed", declared: declared{data}, recorded: recorded{keptRecord("former", "/srv/data")}, writes: dropsData + "; " + recordsData},
	})
}

func TestReviewOfOtherKinds(t *testing.T) {
	wide := found(made("rule#ssh", port("22")))
	annAndSudo := recorded{leftAt(madeUser("ann"), 50), leftAt(membership("ann"), 50)}
	const wideLeaves = "rule#ssh rule 22 found left at 100"
	testReviews(t, []reviewCase{
		{
			name: "another type takes a rule over", declared: declared{resource("database#a", owns(port("22")))},
			recorded: recorded{leftAt(made("rule#ssh", port("22")), 50)}, writes: "rule#ssh rule 22",
		},
		{
			name: "a found account is not said to move when its resource gets another one", declared: declared{resource("user#ann", owns(model.UserObject("anna")))},
			recorded: recorded{leftAt(found(madeUser("ann")), 50)}, left: "user ann",
		},
		{name: "a unit that ran before settle is never left behind", recorded: recorded{found(made("service#a", model.UnitObject("a")))}, writes: "drop unit a"},
		{name: "an adopted rule has left, and is not worth a word", recorded: recorded{wide}, writes: "drop rule 22"},
		{name: "an adopted rule was narrowed", declared: declared{rule("ssh", "22 from lan")}, recorded: recorded{wide}, writes: wideLeaves, left: "rule 22 has moved"},
		{name: "an adopted rule may be narrowed and renamed", declared: declared{rule("lan", "22 from lan")}, recorded: recorded{wide}, writes: wideLeaves, left: "rule 22"},
		{name: "the other rules are known, so none is its heir", declared: declared{rule("web", "80")}, recorded: recorded{wide, made("rule#web", port("80"))}, writes: "drop rule 22"},
		{name: "a rule with keep never has a record, so it is no heir", declared: declared{kept(rule("web", "80"))}, recorded: recorded{wide}, writes: "drop rule 22"},
		{name: "a resource that only needs a rule is no heir", declared: declared{resource("exec#a", needs(port("80")))}, recorded: recorded{wide}, writes: "drop rule 22"},
		{name: "an adopted rule was narrowed with keep", declared: declared{kept(rule("ssh", "22 from lan"))}, recorded: recorded{wide}, writes: "drop rule 22"},
		{name: "an adopted rule waits for a fact", declared: declared{resource("rule#ssh")}, recorded: recorded{wide}},
		{name: "a membership goes with its account", recorded: annAndSudo, left: "user ann; group membership ann sudo goes with its account"},
		{
			name: "a user has lost a group, and keeps the account", declared: declared{user("ann")},
			recorded: annAndSudo[1:], left: "group membership ann sudo",
		},
		{name: "without a removal, such a membership needs no word", recorded: annAndSudo, run: changes{withoutPrune}, left: "user ann"},
		{name: "the account stays, so its membership is named", recorded: annAndSudo, run: changes{partial}, left: "user ann; group membership ann sudo"},
	})
}

// A removal needs these details when the resource is not there to ask.
func TestRecordFollowsItsResource(t *testing.T) {
	conf := using(file("conf", "/srv/conf"), "var.site")
	conf.Prune.Backup, conf.Subscribers, conf.Origin.Instances = true, []string{"service#web"}, []string{"site#shop"}
	conf.Upstream = []model.Edge{{On: 1}, {On: 2}}
	depends := func(r model.Resource, e model.Edge) model.Resource {
		r.Upstream = []model.Edge{e}
		return r
	}
	web := depends(service("web"), model.Edge{Refresh: true})
	web.Restarts = map[string]bool{"file#conf": true}
	resources := declared{
		conf, user("ann"), resource("exec#without-objects"), web,
		depends(resource("exec#test"), model.Edge{}),
		depends(service("reader"), model.Edge{}),
		depends(service("ordered-by-its-type"), model.Edge{By: model.ByType}),
		depends(file("no-reader", "/srv/a"), model.Edge{}),
		off(depends(resource("exec#off"), model.Edge{}), "false"),
		with(service("reloaded"), func(r *model.Resource) { r.Restarts = map[string]bool{"file#conf": false} }),
	}
	want := madeFile("conf", "/srv/conf", stamp("var.site", "given"), originStamp("first"))
	want.Backup, want.Subscribers, want.Instances = true, conf.Subscribers, conf.Origin.Instances
	want.After, want.Dependents, want.Restarts = []string{"user#ann"}, []string{"exec#test", "service#reader"}, []string{"service#web"}
	for name, edit := range map[string]func(*model.Creation){
		"backup":      func(c *model.Creation) { c.Backup = false },
		"subscribers": func(c *model.Creation) { c.Subscribers = nil },
		"instances":   func(c *model.Creation) { c.Instances = nil },
		"after":       func(c *model.Creation) { c.After = []string{"user#bob"} },
		"dependents":  func(c *model.Creation) { c.Dependents = nil },
		"restarts":    func(c *model.Creation) { c.Restarts = nil },
		"settings":    func(c *model.Creation) { c.Settings = []string{stamp("env.A", "")} },
		"rival":       func(c *model.Creation) { c.Rival = "/other.yaml" },
		"left":        func(c *model.Creation) { c.Left = 50 },
		"restored":    func(c *model.Creation) { c.Restored = true },
	} {
		opts := options(resources, recorded{with(want, edit)}, setting("var.site", "given"), from("first"))
		if diff := cmp.Diff([]*model.Creation{&want}, prune.Review(opts).Changed); diff != "" {
			t.Errorf("a record with other %s:\n%s", name, diff)
		}
	}
}

func TestSpellingsOfAPath(t *testing.T) {
	records := prune.Review(options(nil, nil, linked("/www", "/srv")))
	for name, want := range map[string]string{"/www/a/b": "/srv/a/b", "/www": "/www", "/etc/a": "/etc/a"} {
		if got := records.ResolveCached(name); got != want || records.Resolve(name) != want {
			t.Errorf("%s is at %s and %s, want %s", name, got, records.Resolve(name), want)
		}
	}
	for name, want := range map[string][]string{"/srv/a/c": {"/www/a/c"}, "/www/a/c": {"/srv/a/c"}, "/etc/a": nil} {
		if got := records.ListPathAliases(name); !slices.Equal(got, want) {
			t.Errorf("%s is also %q, want %q", name, got, want)
		}
	}
}
