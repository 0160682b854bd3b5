package user

import "fmt"

// The user who runs settle may lose access once the next login of a run over ssh has worked for another account.
// If that login fails at the end of the run, the undo gives the access back.

// hasHandedOver may try that login, so it is asked last.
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
		c.Notes = append(c.Notes, c.name+" runs settle, so this fails unless the next login is another admin's, and works by then")
	}
	return nil
}
