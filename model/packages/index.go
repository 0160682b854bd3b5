package packages

import (
	"errors"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Repository returns the object of a repository. Without a name it stands for all of them.
func Repository(name string) model.Object { return model.Object{Kind: "repository", Name: name} }

// ListAwaited returns the indexes of the repositories for which the resource at an index of a manifest waits.
func ListAwaited(m *model.Manifest, n int) (repositories []int) {
	has := func(n int, role model.Role) bool {
		return slices.ContainsFunc(m.Resources[n].Objects, func(c model.Claim) bool {
			return c.Role == role && c.Object == Repository("")
		})
	}
	if !has(n, model.RoleNeeds) {
		return nil
	}
	for _, e := range m.Resources[n].Upstream {
		if has(e.On, model.RoleProvides) {
			repositories = append(repositories, e.On)
		}
	}
	return repositories
}

// Source is a file that names repositories, in one state of its content.
type Source struct{ Path, Sum string }

// ErrStaleIndex is wrapped by the error of a transaction whose packages could not be
// downloaded as the index describes them. Nothing was installed.
var ErrStaleIndex = errors.New("the package index is stale")

// ErrUnreadSource is wrapped by the error of an update that could not read a repository
// which was added or changed: the index knows none of its packages.
var ErrUnreadSource = errors.New("a new source was not read")

// Because returns an error with the text of err that also is the cause.
func Because(cause, err error) error { return causedError{err, cause} }

type causedError struct {
	error
	cause error
}

func (e causedError) Unwrap() []error { return []error{e.error, e.cause} }
