package systemd

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestInstallSectionsAskForLinks(t *testing.T) {
	for want, tt := range map[string]struct {
		unit  string
		texts []string
	}{
		"a.target.wants/x.service b.target.wants/x.service c.target.requires/x.service y.service; x.socket": {"x.service", []string{
			"[Unit]\nWantedBy=no.target\n[Install]\r\n# WantedBy=no.target\nWantedBy = a.target \\\n; comment\n  b.target\nRequiredBy=c.target\nAlias=y.service x.service\nAlso=%N.socket",
		}},
		"b.target.wants/x.service; ":                  {"x.service", []string{"[Install]\nWantedBy=a.target\n", "[Install]\nWantedBy=\nWantedBy=b.target %H.target\n"}},
		"db@1.target.wants/x@1.service y@1.service; ": {"x@1.service", []string{"[Install]\nWantedBy=db@%i.target\nAlias=y@.service\nDefaultInstance=2\n"}},
		"a.target.upholds/x@2.service; ":              {"x@.service", []string{"[Install]\nUpheldBy=a.target\nDefaultInstance=2\n"}},
		"; ":                                          {"x.service", []string{"[Service]\nExecStart=/bin/true\n"}},
	} {
		links, also := parseInstall(tt.unit, tt.texts)
		if got := strings.Join(links, " ") + "; " + strings.Join(also, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUnitFilesAreToldByTheirPath(t *testing.T) {
	for path, want := range map[string]bool{
		"/etc/systemd/system/x.service": true, "/lib/systemd/system/x@.timer": true, "/etc/systemd/system/service.d/a.conf": true,
		"/etc/systemd/system/x.service.d": true, "/etc/systemd/system/a.target.wants/x.service": true,
		"/etc/systemd/system/x.service.d/.a.conf": false, "/etc/systemd/system/x.env": false, "/etc/systemd/system.conf": false,
		"/etc/systemd/system": false, "/srv/x.service": false,
		"/etc/init.d/x": true, "/etc/rc.d/init.d/x": true, "/etc/init.d": false,
	} {
		if IsUnitFile(path) != want {
			t.Errorf("%s: %v", path, !want)
		}
	}
}

func TestQuotedNamesOfAListAreRead(t *testing.T) {
	if got := parseList(`a.service "srv-my\\x2ddata.mount"`); !slices.Equal(got, []string{"a.service", `srv-my\x2ddata.mount`}) {
		t.Errorf("%q", got)
	}
}

// The systemctl of version 239, as in RHEL 8, is played by its answer.
func TestDisableWorksWhereRuntimeIsRefused(t *testing.T) {
	m := Manager{
		Command: func(argv []string, _ ...string) model.Command { return model.Command{Argv: argv} },
		Run: func(_ context.Context, c model.Command) (model.Exit, error) {
			if slices.Contains(c.Argv, "--runtime") {
				return model.Exit{Code: 1, Output: "--runtime cannot be used with " + c.Argv[1] + "\n"}, nil
			}
			return model.Exit{Output: "Removed /etc/x.\n"}, nil
		},
	}
	for _, verb := range []string{"disable", "unmask"} {
		if text, err := m.Do(t.Context(), model.Stage{}, 0, verb, "no-such.service"); err != nil || text != "Removed /etc/x.\n" {
			t.Errorf("%s: %q, %v", verb, text, err)
		}
	}
}

// Version 239 names the target of a linked unit as its file, and later ones the link.
func TestLinkedUnitIsFoundByEitherPath(t *testing.T) {
	etc, target := t.TempDir(), filepath.Join(t.TempDir(), "x.service")
	before := directories
	t.Cleanup(func() { directories = before })
	directories = append([]string{etc}, before[1:]...)
	link := filepath.Join(etc, "x.service")
	if err := os.Symlink(target, link); err != nil {
		t.Skip(err)
	}
	for fragment, want := range map[string]string{link: target, target: target, "/run/systemd/generator/x.service": ""} {
		if got := findLinked("x.service", fragment); got != want {
			t.Errorf("%s: %q", fragment, got)
		}
	}
}
