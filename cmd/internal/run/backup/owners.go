package backup

import (
	"os"

	"github.com/settle-cm/settle/providers/files"
)

// The bits of a mode that lend the owner's or the group's rights.
const (
	setUID = 0o4000
	setGID = 0o2000
)

// followOwners gives the items the ids that their accounts have now. What has lost its account goes to the caller:
// the next holder of the id must not get it.
func followOwners(items []Item) {
	type answer struct {
		id        uint32
		objection string
	}
	answers := map[files.Holder]answer{}
	follow := func(item *Item, h files.Holder, id *uint32, own int, bit uint32) {
		a, ok := answers[h]
		if !ok {
			a.id, a.objection = h.Follow()
			answers[h] = a
		}
		*id = a.id
		if a.objection != "" {
			*id, item.Disowned = uint32(own), append(item.Disowned, a.objection)
			item.Attributes.Mode &^= bit
		}
	}
	for i := range items {
		if a := items[i].Attributes; a != nil {
			follow(&items[i], a.Owner, &a.UID, os.Geteuid(), setUID)
			follow(&items[i], a.Group, &a.GID, os.Getegid(), setGID)
		}
	}
}
