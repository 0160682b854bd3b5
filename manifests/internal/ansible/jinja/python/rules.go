package python

import "github.com/settle-cm/settle/model/budget"

// Rules selects which ansible-core version to emulate. A nil *Rules selects 2.14.
type Rules struct {
	// IsNative selects ansible-core 2.19 and later, where results keep their type. Code that computes a result should call
	// ChooseNative instead.
	IsNative bool
	// Compares enables reporting of differences between ansible-core 2.14 and 2.19.
	Compares bool

	MayDiffer bool          // the current rendering has called ChooseNative
	Spare     budget.Budget // separate work limit for comparisons, so they cannot exhaust the manifest's

	Mutations int // counts the calls of methods that change a list or a map

	offered, native Value
}

// ChooseNative reports whether ansible-core 2.19 is emulated, and sets MayDiffer. Call it only if the versions differ for
// the current values, because it causes the template to be rendered again for comparison.
func (r *Rules) ChooseNative() bool {
	if r == nil {
		return false
	}
	r.MayDiffer = true
	return r.IsNative
}

// Offer returns v, an input to a template, and stores native for TakeOffer. native is the input's value under ansible-core
// 2.19, or nil if it is the same.
func (r *Rules) Offer(v, native Value) Value {
	if r != nil && native != nil {
		r.offered, r.native = v, native
	}
	return v
}

// TakeOffer returns and clears the ansible-core 2.19 value that Offer stored for v. It returns nil if none was stored.
func (r *Rules) TakeOffer(v Value) Value {
	offered, native := r.offered, r.native
	r.offered, r.native = nil, nil
	if native != nil && offered != v { // v was derived from the value given to Offer, so its 2.19 value is unknown
		return NotCompared()
	}
	return native
}

// NotCompared returns a placeholder for an unknown ansible-core 2.19 value. Any use of it fails.
func NotCompared() *Undefined {
	return &Undefined{Name: Str(""), Hint: "the value of ansible-core 2.19 is not known", Lacking: true}
}
