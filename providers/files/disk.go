package files

import (
	"io/fs"
	"os"

	"github.com/settle-cm/settle/model/disk"
)

// Disk returns the functions of this package as a resource type receives them.
func Disk() disk.Functions {
	return disk.Functions{
		Look: Look, Follow: Follow, Open: Open, OpenSource: OpenSource, Contents: Contents, Obstacle: Obstacle, IsWritable: IsWritable,
		Put: Put, Adjust: Adjust, MayGive: MayGive, Remove: Remove, Sweep: Sweep, Backup: Backup,
	}
}

// OpenSource opens the file that a path leads to for reading: see OpenThrough.
func OpenSource(path string) (fs.File, error) {
	file, err := OpenThrough(path, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	return file, nil
}
