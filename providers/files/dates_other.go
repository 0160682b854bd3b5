//go:build !linux

package files

import "errors"

// ReadDates works only on Linux.
func ReadDates(string) (Dated, error) { return Dated{}, errors.ErrUnsupported }
