package meter

import (
	"reflect"
	"strings"

	"github.com/settle-cm/settle/model/budget"
)

// bytesPerStep is how many bytes of a text count as much as one value.
const bytesPerStep = 4

// Size returns the steps for reading all of a value. It stops counting above the steps of
// one evaluation: a list that holds one list twice, forty levels deep, takes little memory.
func Size(value any) int { return addSize(0, 0, reflect.ValueOf(value)) }

// addSize adds the size of a value at a depth. A deep value counts more, because JSON indents it.
func addSize(size, depth int, v reflect.Value) int {
	switch v.Kind() {
	case reflect.Interface:
		return addSize(size, depth, v.Elem())
	case reflect.String:
		size += v.Len() / bytesPerStep
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && size <= mostSteps; i++ {
			size = addSize(size, depth+1, v.Index(i))
		}
	case reflect.Map:
		const entry = 8 // hashing and sorting keys costs more than reading items
		for pairs := v.MapRange(); size <= mostSteps && pairs.Next(); {
			size = addSize(addSize(size+entry, 0, pairs.Key()), depth+1, pairs.Value())
		}
	}
	return size + 1 + depth/bytesPerStep
}

// estimateSteps returns the steps of an operator or a function. Most read each operand once.
func estimateSteps(operation string, operands []any) int {
	first, last := operands[0], operands[len(operands)-1]
	switch operation {
	case "keys", "values", "toPairs":
		return multiply(length(first), 16) // they sort
	case "all", "any", "none", "one", "count", "filter", "find", "map": // the body counts for itself
		return multiply(length(first)/bytesPerStep, 1)
	case "get":
		return Size(last)
	case "len", "first", "last":
		if _, isText := first.(string); !isText {
			return 1
		}
	case "in":
		if reflect.ValueOf(last).Kind() == reflect.Map {
			return Size(first)
		}
		return multiply(length(last), 1+Size(first)/8)
	}
	steps := estimateProduct(operation, operands)
	for _, operand := range operands {
		steps += Size(operand)
	}
	return steps
}

// estimateProduct returns the further steps of an operation whose work or result grows faster
// than its operands.
func estimateProduct(operation string, operands []any) int {
	padded := [3]any{}
	copy(padded[:], operands)
	a, b, c := padded[0], padded[1], padded[2]
	text, _ := a.(string)
	pattern, _ := b.(string)
	switch operation {
	case "..":
		return multiply(number(b)-number(a), 1)
	case "repeat":
		return multiply(number(b), Size(a))
	case "replace":
		return multiply(float64(strings.Count(text, pattern)), Size(c))
	case "join", "trim", "indexOf", "lastIndexOf", "contains", "split", "splitAfter":
		return multiply(length(a), Size(b))
	case "uniq":
		return multiply(length(a)/8, Size(a))
	case "sort", "sortBy", "median", "groupBy", "toJSON", "fromJSON", "string", "version":
		return multiply(8, Size(a))
	case "regexReplace":
		return estimateProduct("matches", operands) + multiply(length(a)/bytesPerStep+1, Size(c))
	case "matches", "isRegex", "is_regex", "regexFind":
		const compiling = 8 // steps for each byte of code
		return multiply(compiling, budget.SizeOfPattern(pattern)) + estimateMatch(a, budget.CountStates(pattern))
	case "date", "timezone":
		return 1000 // they read the file of a time zone
	}
	return 0
}

// estimateMatch returns the steps for matching a text with a regular expression of so many states.
func estimateMatch(text any, states int) int { return multiply(length(text)/bytesPerStep, states) }

// multiply returns a product between 0 and just above mostSteps.
func multiply(times float64, steps int) int {
	if product := times * float64(steps); product <= mostSteps {
		return int(max(0, product))
	}
	return mostSteps + 1
}

// length returns the items of a list or a map, or the bytes of a text, 0 for another value.
func length(value any) float64 {
	if v := reflect.ValueOf(value); v.Kind() == reflect.Slice || v.Kind() == reflect.Map || v.Kind() == reflect.String {
		return float64(v.Len())
	}
	return 0
}

// number returns a value as a number, 0 for a value of another kind.
func number(value any) float64 {
	switch v := reflect.ValueOf(value); {
	case v.CanInt():
		return float64(v.Int())
	case v.CanFloat():
		return v.Float()
	}
	return 0
}
