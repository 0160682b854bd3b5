package fact

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/settle-cm/settle/model"
)

// status is the result of Ansible's stat module, without the time-dependent fields.
type status struct {
	Exists    bool   `json:"exists"`
	Path      string `json:"path"`
	Mode      string `json:"mode"`
	IsDir     bool   `json:"isdir"`
	IsRegular bool   `json:"isreg"`
	IsLink    bool   `json:"islnk"`
	Size      int64  `json:"size"`
	UID       uint32 `json:"uid"`
	GID       uint32 `json:"gid"`
	Owner     string `json:"pw_name,omitempty"`
	Group     string `json:"gr_name,omitempty"`
	Target    string `json:"lnk_target,omitempty"`
	Resolved  string `json:"lnk_source,omitempty"`
}

// readStat returns a path's status as JSON. It does not follow a symlink.
func readStat(path string) model.Reading {
	const form = `{"changed": false, "failed": false, "stat": %s}`
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return model.Reading{Text: fmt.Sprintf(form, `{"exists": false}`)}
	}
	if err != nil {
		return model.Reading{Err: err}
	}
	s := status{Exists: true, Path: path, IsDir: info.IsDir(), IsRegular: info.Mode().IsRegular(), IsLink: info.Mode()&fs.ModeSymlink != 0, Size: info.Size()}
	s.readRights(info)
	if owner, err := user.LookupId(strconv.Itoa(int(s.UID))); err == nil {
		s.Owner = owner.Username
	}
	if group, err := user.LookupGroupId(strconv.Itoa(int(s.GID))); err == nil {
		s.Group = group.Name
	}
	if s.IsLink { // Resolved stays empty for a dangling symlink
		s.Target, _ = os.Readlink(path)
		s.Resolved, _ = filepath.EvalSymlinks(path)
	}
	text, err := json.Marshal(s)
	return model.Reading{Text: fmt.Sprintf(form, text), Err: err}
}
