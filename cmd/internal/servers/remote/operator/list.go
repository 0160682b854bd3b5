package operator

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
)

// listedHost is a host in the JSON of --list-hosts.
type listedHost struct {
	Host    string   `json:"host"`
	Address string   `json:"address"`
	User    string   `json:"user"`
	Port    string   `json:"port"`
	KeyFile string   `json:"key_file"`
	Sudo    bool     `json:"sudo"`
	Groups  []string `json:"groups"`
	Error   string   `json:"error"`
}

// listHosts prints the selected hosts. It needs no manifest.
func (c *Command) listHosts(ctx context.Context) exit.Ending {
	inv, refused := c.arrangeHosts(ctx)
	if refused != nil {
		c.Publish.Err.PrintError(refused.Error())
		return exit.Ending{Refused: refused}
	}
	_, _ = c.warn(slices.Concat(inv.Notes, hosts.NoteVaults(inv.selected)), false) // cannot fail when isStrict is false
	var list []listedHost
	var rows [][]string
	for _, h := range inv.selected {
		entry := listedHost{Host: h.Name, Groups: slices.Sorted(slices.Values(h.Groups[1:]))}
		if h.Stopped != nil {
			entry.Error, refused = h.Stopped.Error(), &exit.Refusal{Code: exit.Invalid, Err: errors.New("a login is not known")}
			rows = append(rows, []string{h.Name, "no login: " + entry.Error})
		} else {
			h.Address, h.User, h.Port, h.KeyFile = h.Redact(h.Address), h.Redact(h.User), h.Redact(h.Port), h.Redact(h.KeyFile)
			entry.Address, entry.User, entry.Port, entry.KeyFile, entry.Sudo = h.Address, h.User, h.Port, h.KeyFile, h.Sudo == "true"
			rows = append(rows, []string{h.Name, describeLogin(h.Login, entry.Sudo), strings.Join(entry.Groups, ", ")})
		}
		list = append(list, entry)
	}
	if cmp.Or(c.Format, c.Publish.Output) == "json" {
		c.print(render.Document(map[string][]listedHost{"hosts": list}))
	} else {
		c.print(render.AlignColumns(rows))
	}
	return exit.Ending{Refused: refused}
}

func describeLogin(l hosts.Login, isSudo bool) string {
	text := l.Address
	if strings.Contains(text, ":") && l.Port != "" {
		text = "[" + text + "]"
	}
	if l.User != "" {
		text = l.User + "@" + text
	}
	if l.Port != "" {
		text += ":" + l.Port
	}
	if isSudo {
		text += " (sudo)"
	}
	return text
}

func (c *Command) print(text []byte) {
	c.Publish.Err.Flush()
	_, _ = c.Publish.Out.Write(text) // a Stream never fails
}
