//go:build linux

package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

func TestInstall(t *testing.T) {
	digest := site.Digest([]byte("new"))
	for _, tt := range []struct{ name, tree, want, wantErr string }{
		{"the oldest binary is removed", "upload=new", "NEW=new NEW.ok= y= y.ok= z= z.ok=", ""},
		{"the linked binary stays", "upload=new settle>programs/x", "NEW=new NEW.ok= x= x.ok= y= y.ok= z= z.ok=", ""},
		{"the upload is damaged", "upload=ne", "x= x.ok= y= y.ok= z= z.ok=", "not the one that was sent"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeTree(t, ".", tt.tree)
			writeTree(t, "programs", "x= x.ok= y= y.ok= z= z.ok=")
			must(t, os.Chtimes("programs/x.ok", time.Time{}, time.Unix(1e9, 0)))
			expectText(t, Install("upload", digest), tt.wantErr)
			expect(t, "the binaries", strings.ReplaceAll(readTree("programs"), digest, "NEW"), tt.want)
		})
	}
}

func TestOnlyAnApplyReplacesTheLinkedProgram(t *testing.T) {
	self, err := os.Executable()
	must(t, err)
	own := "programs/" + filepath.Base(self)
	for _, tt := range []struct {
		name, tree, want string
		applies          bool
	}{
		{name: "a plan creates a missing symlink", want: own},
		{name: "a plan keeps another version", tree: "old= settle>old", want: "old"},
		{name: "an apply links its own version", tree: "old= settle>old", applies: true, want: own},
	} {
		home := t.TempDir()
		writeTree(t, home, own+"= "+tt.tree)
		if g, _ := accept(t, home, wire.Request{}, ""); tt.applies {
			g.LinkProgram()
		}
		got, _ := os.Readlink(programLink)
		expect(t, tt.name, got, tt.want)
	}
}
