package python

import (
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

// Arithmetic returns the result of one of the operators + - * / // % ** and ~.
func Arithmetic(operator string, a, b Value) Value {
	if operator == "~" {
		return Str(Text(a) + Text(b))
	}
	x, isNumber := Number(a)
	y, bothNumbers := Number(b)
	if !isNumber || !bothNumbers {
		return combine(operator, Untag(a), Untag(b))
	}
	if y == 0 && (operator[0] == '/' || operator == "%") {
		panic(Errorf("division by zero"))
	}
	if Is[Float](a) || Is[Float](b) || operator == "/" || operator == "**" && y < 0 {
		f := computeFloat(operator, x, y)
		if math.IsNaN(f) || math.IsInf(f, 0) {
			panic(Errorf("the result of %s is not a finite number", operator))
		}
		return Float(f)
	}
	return computeInt(operator, As[Int](Numeric(a)), As[Int](Numeric(b)))
}

func computeInt(operator string, a, b Int) Int {
	x, y := big.NewInt(int64(a)), big.NewInt(int64(b))
	switch operator {
	case "+":
		x.Add(x, y)
	case "-":
		x.Sub(x, y)
	case "*":
		x.Mul(x, y)
	case "**":
		if b > 64 && x.BitLen() > 1 {
			panic(tooLarge())
		}
		x.Exp(x, y, nil)
	default:
		quotient, rest := a/b, a%b
		if rest != 0 && (rest < 0) != (b < 0) { // Python rounds down, Go towards zero
			quotient, rest = quotient-1, rest+b
		}
		if operator == "%" {
			return rest
		}
		return quotient
	}
	if !x.IsInt64() {
		panic(tooLarge())
	}
	return Int(x.Int64())
}

func computeFloat(operator string, x, y float64) float64 {
	switch operator {
	case "+":
		return x + y
	case "-":
		return x - y
	case "*":
		return x * y
	case "/":
		return x / y
	case "**":
		return power(x, y)
	}
	rest := math.Mod(x, y)
	quotient := math.Round((x - rest) / y)
	if rest != 0 && (rest < 0) != (y < 0) {
		quotient, rest = quotient-1, rest+y
	}
	if operator == "%" {
		return math.Copysign(rest, y)
	}
	return math.Copysign(quotient, x/y)
}

// power returns x**y correctly rounded. math.Pow differs from the C library in the last digit.
func power(x, y float64) float64 {
	const most = 1100 // roughly the exponent range of a float64
	switch {
	case y == 0.5:
		return math.Sqrt(x)
	case y != math.Trunc(y) || math.Abs(y) > most:
		panic(Errorf("the exponent %v is not supported", y).Suggest("use a small integer, or 0.5"))
	case x == 0 || math.IsInf(x, 0) || math.IsNaN(x):
		return math.Pow(x, y)
	}
	base, n := new(big.Rat).SetFloat64(x), big.NewInt(int64(math.Abs(y)))
	if y < 0 {
		base.Inv(base)
	}
	f, _ := base.SetFrac(new(big.Int).Exp(base.Num(), n, nil), new(big.Int).Exp(base.Denom(), n, nil)).Float64()
	return f
}

// combine applies an operator to strings and lists.
func combine(operator string, a, b Value) Value {
	x, isList := a.(*List)
	y, bothLists := b.(*List)
	switch {
	case operator == "%" && Is[Str](a):
		return Str(Percent(String(a), b))
	case operator == "+" && Is[Str](a) && Is[Str](b):
		return As[Str](a) + As[Str](b)
	case operator == "+" && isList && bothLists && isSameKind(x, y) && !x.IsLazy():
		return &List{Items: slices.Concat(x.Items, y.Items), Kind: min(x.Kind, Tuple)}
	case operator == "*":
		return repeat(a, b)
	}
	panic(mismatch("apply "+operator+" to", a, b))
}

func repeat(a, b Value) Value {
	const itemSize = 16
	if Is[Int](Numeric(a)) {
		a, b = b, a
	}
	if n, ok := Numeric(b).(Int); ok {
		switch a := a.(type) {
		case Str:
			// A manifest keeps 0.5 as a string. Fail rather than repeat the string where Ansible would multiply.
			if _, err := strconv.ParseFloat(string(a), 64); err == nil && strings.Contains(string(a), ".") {
				panic(Errorf("* would repeat the string %q", a).Suggest("convert it with | float"))
			}
			return Str(strings.Repeat(string(a), Size(int(n), len(a))))
		case *List:
			if !a.IsLazy() {
				return &List{Items: slices.Repeat(a.Items, Size(int(n), itemSize*len(a.Items))), Kind: min(a.Kind, Tuple)}
			}
		}
	}
	panic(mismatch("multiply", a, b))
}
