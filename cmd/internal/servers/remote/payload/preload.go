package payload

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
)

// The watchdog of each load limits the memory of the whole process, so only a few loads of a small manifest run at once.
const (
	maxPreloads            = 4
	maxPreloadedResources  = 2000
	maxPreloadedBytes      = 1 << 20  // the manifest with its includes, roles, templates and `vars_from` files
	maxPreloadedValueBytes = 64 << 10 // the variable files of one host
)

// A preloader loads the manifest for several hosts in parallel, for Payload.Check. One host's load can affect later loads, such
// as by marking a variable as secret. So a preload marks no secrets, and is discarded if an earlier host has outdated it.
type preloader struct {
	payload   *Payload
	shared    map[string]*inspection // loads that hosts with the same variable files share, by digestFiles
	last      *inspection            // the latest load that Check has used; nil before the first
	loads     sync.Map               // host name to *inspection
	hasFailed atomic.Bool            // a preload has failed, and may still be using memory
}

// take returns the load for selected host n, or nil if the caller has to load the manifest.
func (l *preloader) take(ctx context.Context, n int) *inspection {
	if !l.isSafe() {
		l.loads.Clear()
		return nil
	}
	name, peers := l.payload.selected[n].Name, l.payload.inspector.peers
	if _, isLoaded := l.loads.Load(name); !isLoaded {
		l.loadAll(ctx, l.listNext(n))
	}
	stored, _ := l.loads.LoadAndDelete(name)
	found, isLoaded := stored.(*inspection)
	if !isLoaded {
		return nil
	}
	peers.setSecrets(found.SecretNames)
	if !peers.answersAlike(found.answers) {
		return nil
	}
	return found
}

// isSafe reports whether the manifest is small, and earlier loads can affect a load only through secrets. With an Ansible
// inventory, an earlier load also selects the variables. With `helper_on: controller`, it withholds the Choria seeds.
func (l *preloader) isSafe() bool {
	if l.last == nil || l.last.Manifest == nil || l.hasFailed.Load() {
		return false
	}
	size := 0
	for _, text := range l.last.Texts {
		size += len(text)
	}
	isSmall := size <= maxPreloadedBytes && len(l.last.Manifest.Resources) <= maxPreloadedResources
	return isSmall && !l.payload.inspector.selectsVariables() && !l.last.MayDelegate()
}

// listNext returns selected host n, and the hosts just after it that will probably need a load of their own. It stops at
// a host with large variable files.
func (l *preloader) listNext(n int) (next []*hosts.Host) {
	selected, isListed := l.payload.selected, map[string]bool{}
	for end := min(len(selected), n+min(maxPreloads, runtime.GOMAXPROCS(0))); n < end; n++ {
		h := &selected[n]
		if h.Stopped != nil && !h.IsSpared {
			continue
		}
		files, size := l.payload.inspector.varFiles(h), 0
		for _, file := range files {
			size += len(file.Bytes)
		}
		if size > maxPreloadedValueBytes {
			break
		}
		if key := digestFiles(files); l.shared[key] == nil && (l.last.isOwn || !isListed[key]) {
			next, isListed[key] = append(next, h), true
		}
	}
	return next
}

func (l *preloader) loadAll(ctx context.Context, next []*hosts.Host) {
	var all sync.WaitGroup
	i := l.payload.inspector
	for _, h := range next {
		all.Go(func() {
			defer func() { _ = recover() }() // Check repeats the load, and then reports its panic or error
			if found, err := i.inspectOnce(ctx, h, nil, i.peers.keys.Decrypt); err == nil {
				l.loads.Store(h.Name, found)
			} else {
				l.hasFailed.Store(true)
			}
		})
	}
	all.Wait()
}
