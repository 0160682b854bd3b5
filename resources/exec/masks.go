package exec

import "errors"

var errTooManyMasks = errors.New("too many masks")

// watchMasks returns a function that fails if a mask was refused after the call of watchMasks.
func (c *Commands) watchMasks() (check func() error) {
	if c.CountRefusedMasks == nil {
		return func() error { return nil }
	}
	before := c.CountRefusedMasks()
	return func() error {
		if c.CountRefusedMasks() > before {
			return errTooManyMasks
		}
		return nil
	}
}
