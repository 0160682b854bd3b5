package python

import (
	"math"
	"slices"
)

// Dict is a map that preserves insertion order.
type Dict struct {
	Keys, Values []Value
	index        map[Value]int // position of each key; nil for a small map
	isAdopted    bool          // see Adopt
}

// HashKey normalizes a map key so that equal keys, such as 1, 1.0 and true, are identical.
func HashKey(key Value) Value {
	switch k := Numeric(Unmark(key)).(type) {
	case Str, Int, None:
		return k
	case Float:
		if f := float64(k); f == math.Trunc(f) && math.Abs(f) < 1<<63 {
			return Int(f)
		}
		return k
	}
	panic(Want("a string or a number as a key", key))
}

func (d *Dict) find(key Value) int {
	if !Is[Str](key) {
		key = HashKey(key)
	}
	if d.index == nil {
		return slices.IndexFunc(d.Keys, func(k Value) bool { return k == key || !Is[Str](k) && HashKey(k) == key })
	}
	if i, ok := d.index[key]; ok {
		return i
	}
	return -1
}

// Get returns the value for key, or nil.
func (d *Dict) Get(key Value) Value {
	if i := d.find(key); i >= 0 {
		return d.Values[i]
	}
	return nil
}

// Set sets the value for key. A new key is appended.
func (d *Dict) Set(key, v Value) {
	const small = 16
	if i := d.find(key); i >= 0 {
		d.Values[i] = v
		return
	}
	d.Keys, d.Values = append(d.Keys, key), append(d.Values, v)
	if d.index == nil && len(d.Keys) > small {
		d.index = map[Value]int{}
	}
	for i := len(d.index); d.index != nil && i < len(d.Keys); i++ {
		d.index[HashKey(d.Keys[i])] = i
	}
}

// Delete removes key and returns its value, or nil.
func (d *Dict) Delete(key Value) Value {
	i := d.find(key)
	if i < 0 {
		return nil
	}
	v := d.Values[i]
	*d = Dict{Keys: slices.Concat(d.Keys[:i], d.Keys[i+1:]), Values: slices.Concat(d.Values[:i], d.Values[i+1:]), isAdopted: d.isAdopted}
	return v
}

// Clone returns a shallow copy.
func (d *Dict) Clone() *Dict {
	return &Dict{Keys: slices.Clone(d.Keys), Values: slices.Clone(d.Values)}
}

// Pairs returns a tuple of key and value for each key.
func (d *Dict) Pairs() []Value {
	pairs := make([]Value, len(d.Keys))
	for i, key := range d.Keys {
		pairs[i] = NewTuple(key, d.Values[i])
	}
	return pairs
}
