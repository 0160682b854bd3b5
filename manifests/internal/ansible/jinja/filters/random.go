package filters

import (
	"bytes"
	"crypto/sha512"
	"encoding/binary"
	"math/bits"
	"slices"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func randomFilters() table {
	return table{"random": py.Define("start step seed", random), "shuffle": py.Define("seed", shuffle)}
}

func refuseChance() *py.Error {
	return py.Errorf("without a seed the result differs in each run").Suggest("add seed=inventory_hostname, or " + giveValue)
}

func random(v py.Value, p py.Params) py.Value {
	if !p.Has(2) {
		panic(refuseChance())
	}
	t := newTwister(p[2])
	if end, isNumber := py.Numeric(v).(py.Int); isNumber {
		start, step := py.Int(0), py.Int(1)
		if p.Bool(0) {
			start = py.Int(p.Int(0, 0))
		}
		if p.Bool(1) {
			step = py.Int(p.Int(1, 1))
		}
		count := -py.Integer(py.Arithmetic("//", py.Arithmetic("-", start, end), step))
		if count <= 0 {
			panic(py.Errorf("there is no number from %d up to %d", start, end))
		}
		return start + step*py.Int(t.below(count))
	}
	if p.Bool(0) || p.Bool(1) {
		panic(py.Errorf("start and step need a number, not %s", v.Describe()))
	}
	if l, isList := v.(*py.List); py.IsMap(v) || isList && l.Kind == py.View {
		panic(py.Want("a number, a list or a string", v))
	}
	items := py.Items(v)
	if len(items) == 0 {
		panic(py.Errorf("there is no item to choose"))
	}
	return items[t.below(len(items))]
}

func shuffle(v py.Value, p py.Params) py.Value {
	if !p.Bool(0) { // Ansible's shuffle, unlike its random, treats 0 and "" as no seed
		panic(refuseChance())
	}
	t, items := newTwister(p[0]), slices.Clone(py.Items(v))
	for i := len(items) - 1; i > 0; i-- {
		j := t.below(i + 1)
		items[i], items[j] = items[j], items[i]
	}
	return py.NewList(items...)
}

const twisterSize = 624

// twister is the Mersenne Twister MT19937, seeded and used as in Python's random.Random.
type twister struct {
	state [twisterSize]uint32
	at    int
}

// seedWords converts a seed to 32-bit words, least significant first.
func seedWords(seed py.Value) (words []uint32) {
	var number []byte
	switch seed := py.Numeric(py.Unmark(py.Defined(seed))).(type) {
	case py.Int:
		number = binary.BigEndian.AppendUint64(nil, uint64(max(seed, -seed)))
	case py.Str:
		sum := sha512.Sum512([]byte(seed))
		number = append([]byte(seed), sum[:]...)
	default:
		panic(py.Want("a string or an integer as the seed", seed))
	}
	number = bytes.TrimLeft(number, "\x00")
	slices.Reverse(number)
	for len(number) == 0 || len(number)%4 != 0 {
		number = append(number, 0)
	}
	for word := range slices.Chunk(number, 4) {
		words = append(words, binary.LittleEndian.Uint32(word))
	}
	return words
}

func newTwister(seed py.Value) *twister {
	t, words := &twister{}, seedWords(seed)
	s := &t.state
	spread := func(i int) uint32 { return s[i-1] ^ s[i-1]>>30 }
	s[0] = 19650218
	for i := 1; i < twisterSize; i++ {
		s[i] = 1812433253*spread(i) + uint32(i)
	}
	i := 1
	mix := func(factor, add uint32) {
		s[i] = (s[i] ^ spread(i)*factor) + add
		i++
		if i == twisterSize {
			s[0], i = s[twisterSize-1], 1
		}
	}
	for n := range max(twisterSize, len(words)) {
		mix(1664525, words[n%len(words)]+uint32(n%len(words)))
	}
	for range twisterSize - 1 {
		mix(1566083941, -uint32(i))
	}
	s[0] = 1 << 31
	return t
}

// next returns the highest n bits of the next word.
func (t *twister) next(n int) int {
	s, i := &t.state, t.at
	t.at = (i + 1) % twisterSize
	y := s[i]&(1<<31) | s[t.at]&^(1<<31)
	y = s[(i+397)%twisterSize] ^ y>>1 ^ (y&1)*0x9908b0df
	s[i] = y
	y ^= y >> 11
	y ^= y << 7 & 0x9d2c5680
	y ^= y << 15 & 0xefc60000
	y ^= y >> 18
	return int(y >> (32 - n))
}

func (t *twister) below(limit int) int {
	for size := bits.Len(uint(limit)); ; {
		n := t.next(min(size, 32))
		if size > 32 {
			n |= t.next(size-32) << 32
		}
		if n < limit {
			return n
		}
	}
}
