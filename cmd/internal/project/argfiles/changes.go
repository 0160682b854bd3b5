package argfiles

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"strings"
)

// Listings has a digest for each listed directory.
type Listings map[string]listingDigest

// listingDigest identifies the result of listBelow, including its error.
type listingDigest [sha256.Size]byte

func digestListing(names []string, err error) listingDigest {
	return sha256.Sum256(fmt.Appendf(nil, "%v\x00%s", err, strings.Join(names, "\x00")))
}

// peek is PeekFile for a load. Its result is not cached, so the next load may get another.
func (r *Files) peek(path string) []byte {
	r.hasOtherReads = true
	return PeekFile(path)
}

// IsCached reports whether the loads so far have read only files that are cached in Read.
func (r *Files) IsCached() bool { return !r.hasOtherReads && len(r.listings) == 0 }

// CloneListings returns the latest listing of each directory that a load has read.
func (r *Files) CloneListings() Listings { return maps.Clone(r.listings) }

// MayDifferFrom reports whether a new load might find other files than the load that has seen these listings. It lists
// each directory again.
func (r *Files) MayDifferFrom(seen Listings) bool {
	if r.hasOtherReads {
		return true
	}
	for dir, previous := range seen {
		if digestListing(listBelow(dir)) != previous {
			return true
		}
	}
	return false
}
