package meter

import (
	"errors"
	"math"
)

// ErrOverflow is the error of an operation whose result does not fit an integer. The library would wrap around.
var ErrOverflow = errors.New("the result is too large for an integer")

// overflows reports whether the integer result of an operator or a builtin would wrap around.
func overflows(operation string, operands []any) bool {
	if len(operands) == 1 {
		return overflowsUnary(operation, operands[0])
	}
	a, isLeftInt := operands[0].(int)
	b, isRightInt := operands[1].(int)
	return isLeftInt && isRightInt && overflowsBinary(operation, a, b)
}

func overflowsBinary(operator string, a, b int) bool {
	switch operator {
	case "+":
		return (a+b > a) != (b > 0)
	case "-":
		return (a-b < a) != (b > 0)
	case "*":
		if a == -1 {
			return b == math.MinInt
		}
		return a != 0 && a*b/a != b
	}
	return false
}

func overflowsUnary(operation string, operand any) bool {
	switch operation {
	case "-", "abs":
		n, _ := operand.(int)
		return n == math.MinInt
	case "int":
		f, _ := operand.(float64)
		return f >= -math.MinInt || f < math.MinInt
	}
	return false
}
