package pkg

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// database holds the answers of one package manager, so that a thousand resources
// cost as many processes as one. An answer is valid for as long as the files that
// it was made from are the same.
type database struct {
	manager Manager
	*common
	wider sync.Map // ids of repositories → *database that has them enabled

	mu         sync.Mutex
	stamp      string       // of table
	seenAt     model.Moment // when the files were last looked at
	table      packages.Table
	hasGroups  bool   // table has them
	indexStamp string // of offers
	offers     map[string]packages.Offer
	asked      map[string]bool // the names that offers answers for
	simulated  string          // the request that led to changes, with the stamps of that moment
	changes    []packages.Change
	marksStamp string // of marks
	marks      packages.Table
	marksSeen  bool // their files were looked at after those of table
	updates    updates
}

// common is what a database shares with those that have more repositories enabled.
type common struct {
	expectsSources atomic.Bool // set in a plan after a package that adds a repository
	wantsGroups    atomic.Bool
	announced      atomic.Bool // a check has found an update due that the manifest does not ask for
}

// unknown is the moment of a read outside of the turn of a resource.
var unknown = model.Ask{Purpose: model.ForProbe}.Moment()

// read returns the installed packages. While the moment of the run is the same, not even the
// files of the database are looked at.
func (d *database) read(ctx context.Context, now model.Moment) (packages.Table, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.hasGroups && d.wantsGroups.Load() && d.manager.Groups != nil {
		d.table, d.hasGroups = nil, true
	}
	if d.table != nil && now.IsKnown() && now == d.seenAt {
		return d.table, nil
	}
	d.seenAt, d.marksSeen = now, false
	stamp := d.manager.Stamp()
	if d.table != nil && stamp != "" && stamp+d.stampGroups() == d.stamp {
		return d.table, nil
	}
	table, err := d.manager.Table(ctx)
	if err != nil {
		return nil, err
	}
	if d.hasGroups {
		groups, err := d.manager.Groups(ctx)
		if err != nil {
			return nil, err
		}
		maps.Copy(table, groups)
	}
	d.table, d.stamp = table, stamp+d.stampGroups() // afterwards, as in readMarks
	return table, nil
}

// stampGroups returns a text that changes with the groups, which dnf keeps with its marks.
func (d *database) stampGroups() string {
	if !d.hasGroups {
		return ""
	}
	return d.manager.MarksStamp()
}

// offer returns the entries of the package index for the names. It also asks for the names in
// others, because another resource is going to need them. The map is nil without an index.
func (d *database) offer(ctx context.Context, names []string, others func() []string) (map[string]packages.Offer, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if stamp := d.manager.IndexStamp(); stamp != d.indexStamp || d.asked == nil {
		d.indexStamp, d.offers, d.asked = stamp, map[string]packages.Offer{}, map[string]bool{}
	}
	isAsked := func(name string) bool { return d.asked[name] }
	missing := slices.DeleteFunc(slices.Clone(names), isAsked)
	if len(missing) == 0 {
		return d.selectOffers(names), nil
	}
	if others != nil {
		missing = append(missing, slices.DeleteFunc(others(), isAsked)...)
	}
	slices.Sort(missing)
	missing = slices.Compact(missing)
	offers, err := d.manager.Offers(ctx, missing)
	if err != nil {
		return nil, err
	}
	if offers == nil || d.offers == nil {
		d.offers = nil
	} else {
		maps.Copy(d.offers, offers)
	}
	for _, name := range missing {
		d.asked[name] = true
	}
	return d.selectOffers(names), nil
}

func (d *database) selectOffers(names []string) map[string]packages.Offer {
	if d.offers == nil {
		return nil
	}
	offers := make(map[string]packages.Offer, len(names))
	for _, name := range names {
		if o, ok := d.offers[name]; ok {
			offers[name] = o
		}
	}
	return offers
}

// simulate returns the changes that a request would lead to. Run asks again for
// what Check has shown, and gets the same answer unless the machine has changed.
func (d *database) simulate(ctx context.Context, request packages.Request) ([]packages.Change, error) {
	recommends := "default"
	if request.Recommends != nil {
		recommends = fmt.Sprint(*request.Recommends)
	}
	plain := request
	plain.Recommends = nil // printed as an address
	d.mu.Lock()
	defer d.mu.Unlock()
	// A request for the same packages gets another answer when the database or the index changed.
	key := fmt.Sprint(d.manager.Stamp(), d.manager.IndexStamp(), recommends, plain)
	if key == d.simulated {
		return slices.Clone(d.changes), nil
	}
	changes, err := d.manager.Simulate(ctx, request)
	if err != nil {
		return nil, err
	}
	d.simulated, d.changes = key, changes
	return slices.Clone(changes), nil
}

// readMarks returns the packages that are marked as dependencies. It looks at their files only as
// often as read looks at the database.
func (d *database) readMarks(ctx context.Context) (packages.Table, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.marks != nil && (d.marksSeen || d.manager.MarksStamp() == d.marksStamp) {
		d.marksSeen = true
		return d.marks, nil
	}
	marks, err := d.manager.Automatic(ctx)
	if err != nil {
		return nil, err
	}
	d.marks, d.marksStamp = marks, d.manager.MarksStamp() // afterwards: dnf writes to its history when it reads it
	return marks, nil
}

// getUpdates returns what this run has done to the index.
func (d *database) getUpdates() updates {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.updates
}

// describeChangedSources returns a text that differs for each state of the sources that the
// index lacks, "" when it lacks none.
func (d *database) describeChangedSources() string {
	if d.manager.ChangedSources == nil {
		return ""
	}
	if changed := d.manager.ChangedSources(); len(changed) > 0 {
		return fmt.Sprint(changed)
	}
	return ""
}

// hasNewSources reports whether the index lacks sources that this run has not tried to read.
func (d *database) hasNewSources() bool {
	changed := d.describeChangedSources()
	return changed != "" && changed != d.getUpdates().sources
}

// noteUpdate notes an update of the index with its error.
func (d *database) noteUpdate(err error) {
	sources := d.describeChangedSources()
	if !errors.Is(err, packages.ErrUnreadSource) {
		err = nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.announced.Store(false)
	d.updates = updates{done: true, sources: sources, unread: err, retried: d.updates.retried}
}

// announce notes whether an update is due, and reports whether any check has found one.
func (d *database) announce(isDue bool) bool {
	if isDue {
		d.announced.Store(true)
	}
	return d.announced.Load()
}

// claimRetry reports whether a failed download has not led to an update yet, once.
func (d *database) claimRetry() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	first := !d.updates.retried
	d.updates.retried = true
	return first
}
