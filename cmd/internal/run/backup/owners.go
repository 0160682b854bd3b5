package backup

import (
	"os"

	"github.com/settle-cm/settle/providers/files"
)

const (
	setUID = 0o4000
	setGID = 0o2000
)

// remapOwners updates each item's uid and gid to the ids that the saved user and group have now. If the account is gone,
// the item goes to the current user, so that an account that reuses the id does not get the file.
func remapOwners(items []Item) {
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
