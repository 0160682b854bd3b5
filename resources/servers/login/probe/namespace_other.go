//go:build !linux

package probe

import (
	"errors"
	"os/exec"
)

var errNoNamespaces = errors.New("only Linux has namespaces")

type namespace struct{ thread int }

func newMountsWith(string, map[string]string) (*namespace, error) { return nil, errNoNamespaces }

func newNetwork() (*namespace, error)               { return nil, errNoNamespaces }
func newMountsWithout([]string) (*namespace, error) { return nil, errNoNamespaces }
func (*namespace) do(func() error) error            { return errNoNamespaces }
func (*namespace) close()                           {}
func isolate(*exec.Cmd)                             {}
