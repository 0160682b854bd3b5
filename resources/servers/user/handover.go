package user

import "fmt"

// In a run over ssh, the user who runs settle may be locked out once --next-login has worked for another account (a
// handover). If that login fails at the end of the run, the undo restores access.

// hasHandedOver reports whether --next-login works for another account. It may attempt that login, so test cheaper
// conditions first.
func (c *comparison) hasHandedOver() bool {
	if c.HandOver == nil {
		return false
	}
	_, hasWorked := c.HandOver()
	return hasWorked
}

// protectCaller refuses the changes that would lock out the user who runs settle.
func (c *comparison) protectCaller() error {
	refusal := c.findRefusalForCaller()
	if refusal == nil || c.HandOver == nil {
		return refusal
	}
	switch isMeant, hasWorked := c.HandOver(); {
	case !isMeant:
		return refusal
	case !hasWorked:
		return fmt.Errorf("%w, or require the resources that let the account of the next login in", refusal)
	case c.ahead != nil:
		c.Note(c.name + " runs settle, so this fails unless the next login is another admin's, and works by then")
	}
	return nil
}
