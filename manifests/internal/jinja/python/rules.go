package python

import "github.com/settle-cm/settle/model/budget"

// Rules select the version of Ansible whose results a template gives. The nil Rules select 2.14.
type Rules struct {
	// IsNative selects 2.19 and later, in which a result keeps its type. Code that computes a result calls ChooseNative.
	IsNative bool
	// Compares asks for the differences between the results of 2.14 and those of 2.19.
	Compares bool

	MayDiffer bool          // the present rendering has called ChooseNative
	Spare     budget.Budget // for the second renderings, which must not make a manifest too large

	offered, native Value
}

// ChooseNative reports whether the rules of 2.19 hold. Call it only where the two versions treat the values at hand
// differently: a template that gets there is rendered a second time for the comparison, and other templates are not.
func (r *Rules) ChooseNative() bool {
	if r == nil {
		return false
	}
	r.MayDiffer = true
	return r.IsNative
}

// Offer returns v, which is about to enter a template from outside. native is the value that 2.19 has in its place, nil for the same.
func (r *Rules) Offer(v, native Value) Value {
	if r != nil && native != nil {
		r.offered, r.native = v, native
	}
	return v
}

// TakeOffer returns the value of 2.19 for a value that has entered a template, nil for the same.
func (r *Rules) TakeOffer(v Value) Value {
	offered, native := r.offered, r.native
	r.offered, r.native = nil, nil
	if native != nil && offered != v { // v was made of the offered value
		return NotCompared()
	}
	return native
}

// NotCompared stands for a value of 2.19 that the comparison does not know. Every use of it fails.
func NotCompared() *Undefined {
	return &Undefined{Name: Str(""), Hint: "the value of ansible-core 2.19 is not known", Lacking: true}
}
