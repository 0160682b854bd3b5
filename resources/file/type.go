package file

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Type returns the file type.
func Type(opts Options) model.Type {
	w := &world{Options: opts, env: &kit.Env{
		Disk: opts.Disk, Command: opts.Command, SearchPath: opts.SearchPath,
		Key: opts.Key, Redact: opts.Redact, RedactState: opts.RedactState, StateDir: opts.StateDir, BackupDir: opts.BackupDir,
	}}
	opts.Caches.Add(w.forget)
	if opts.Disk.ExpectLabels != nil {
		opts.Disk.ExpectLabels(w.listLabelled)
	}
	return model.Type{
		Name:    "file",
		Meaning: "a file, directory or link, with its content, owner, group and mode",
		Example: `- /etc/motd: {content: "Welcome to ${host.hostname}\n", mode: "0644"}
- /etc/app: {ensure: directory, owner: app}`,
		Properties: properties,
		Decode:     w.decode,
		Remove:     w.env.RemovePath,
		Usage:      model.Usage{Access: model.FindPathAccess},
	}
}
