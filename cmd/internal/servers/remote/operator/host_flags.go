package operator

import (
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
)

// listHostFlags returns the flags with which a command without a manifest, such as `settle restore`, reaches only h.
func (c *Command) listHostFlags(h *hosts.Host) (flags []string) {
	t := &c.Flags.Targets
	if t.SSH != nil {
		flags = []string{"--ssh", h.Name}
	} else {
		if !t.isOfManifest || c.Payload.Path != argfiles.DefaultManifest {
			for _, file := range t.Hosts {
				flags = append(flags, "--hosts", file)
			}
		}
		flags = append(flags, "--limit", h.ID)
	}
	switch {
	case t.AskSudo:
		flags = append(flags, "--ask-sudo")
	case t.Sudo:
		flags = append(flags, "--sudo")
	}
	return flags
}
