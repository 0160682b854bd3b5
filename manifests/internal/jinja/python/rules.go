package python

import (
	"slices"

	"github.com/settle-cm/settle/model/budget"
)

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

// Identical reports whether no template can tell two values apart.
func Identical(a, b Value) bool {
	switch x := a.(type) {
	case *List:
		y, ok := b.(*List)
		return ok && x.Kind == y.Kind && slices.EqualFunc(x.Items, y.Items, Identical)
	case *Dict:
		y, ok := b.(*Dict)
		return ok && slices.EqualFunc(x.Keys, y.Keys, Identical) && slices.EqualFunc(x.Values, y.Values, Identical)
	case *Undefined:
		y, ok := b.(*Undefined)
		return ok && x.Lacking == y.Lacking && x.Lenient == y.Lenient
	}
	return Untag(a) == Untag(b) && HasTag(a, Date) == HasTag(b, Date)
}

// Find returns the first value that matches, among a value and all that it holds. It returns nil for none.
func Find(v Value, matches func(Value) bool) Value {
	if matches(v) {
		return v
	}
	var items []Value
	switch v := v.(type) {
	case *List:
		items = v.Items
	case *Dict:
		items = v.Values
	}
	for _, item := range items {
		if found := Find(item, matches); found != nil {
			return found
		}
	}
	return nil
}

// Replace returns a copy of a value in which a function has replaced each part, the innermost first.
func Replace(v Value, replace func(Value) Value) Value {
	var items []Value
	switch old := v.(type) {
	case *List:
		items = slices.Clone(old.Items)
		v = &List{Items: items, Kind: old.Kind}
	case *Dict:
		d := old.Clone()
		v, items = d, d.Values
	}
	for i, item := range items {
		items[i] = Replace(item, replace)
	}
	return replace(v)
}

// SpellNumbers returns a value with strings in place of its numbers and dates.
func SpellNumbers(v Value) Value {
	return Replace(v, func(part Value) Value {
		if Is[Int](part) || Is[Float](part) {
			return Str(Text(part))
		}
		return Unmark(part)
	})
}

// Try runs operations, and returns the error with which they fail, or nil.
func Try(operations func()) (failure *Error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			failure = p
		default:
			panic(p)
		}
	}()
	operations()
	return nil
}

// IsMissing reports whether a value is undefined in Ansible too, and its use is an error.
func IsMissing(v Value) bool {
	u, ok := v.(*Undefined)
	return ok && !u.Lenient && !u.Lacking
}

// FindUndefined returns the first of a value and the arguments for which IsMissing is true, nil for none.
func (a Args) FindUndefined(v Value) Value {
	for _, values := range [][]Value{{v}, a.List, a.Named.Values} {
		if at := slices.IndexFunc(values, IsMissing); at >= 0 {
			return values[at]
		}
	}
	return nil
}

// PassUndefined returns the result of a call. Where the call fails at an undefined value, 2.19 takes that value as the result.
func (r *Rules) PassUndefined(call func() Value) (result Value) {
	failure := Try(func() { result = call() })
	if failure == nil {
		return result
	}
	if u := failure.Undefined; u != nil && IsMissing(u) && r.ChooseNative() {
		return u
	}
	panic(failure)
}
