package model

import "errors"

// ErrNotPermitted is wrapped by errors of Check and Run that occur because settle
// lacks rights.
var ErrNotPermitted = errors.New("not permitted")

// NotPermitted returns an error with the same text that also is ErrNotPermitted.
func NotPermitted(err error) error { return notPermittedError{err} }

type notPermittedError struct{ error }

func (e notPermittedError) Unwrap() []error { return []error{e.error, ErrNotPermitted} }
