package packages

import (
	"errors"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Repository returns the model.Object for a package repository. The empty name means all repositories.
func Repository(name string) model.Object { return model.Object{Kind: "repository", Name: name} }

// ListAwaited returns the indexes of the repository resources that m.Resources[n] waits for.
func ListAwaited(m *model.Manifest, n int) (repositories []int) {
	has := func(n int, kind model.ClaimKind) bool {
		return slices.ContainsFunc(m.Resources[n].Objects.Claims, func(c model.Claim) bool {
			return c.Relation == kind && c.Object == Repository("")
		})
	}
	if !has(n, model.ClaimNeeds) {
		return nil
	}
	for _, e := range m.Resources[n].Upstream {
		if has(e.On, model.ClaimProvides) {
			repositories = append(repositories, e.On)
		}
	}
	return repositories
}

// Source is a file that lists package repositories, with a checksum of its content.
type Source struct{ Path, Sum string }

// ErrStaleIndex is wrapped by the error of a transaction whose packages could not be downloaded because the package index
// is out of date. Nothing was installed.
var ErrStaleIndex = errors.New("the package index is stale")

// ErrUnreadSource is wrapped by the error of an index update that could not read a new or changed repository. The index
// then has none of that repository's packages.
var ErrUnreadSource = errors.New("a new source was not read")

// Because returns an error that has the message of err, and wraps both err and cause.
func Because(cause, err error) error { return causedError{err, cause} }

type causedError struct {
	error
	cause error
}

func (e causedError) Unwrap() []error { return []error{e.error, e.cause} }
