package entry

import "fmt"

// The limits of a manifest. They are far above what people write, and keep the
// time and memory for a hostile or generated file within reason. Package budget bounds
// the sum of all work.
const (
	// MaxProblems is how many problems, and how many warnings, are kept.
	MaxProblems = 10_000
	// MaxSize is how many bytes all files of a manifest may have together.
	MaxSize = 16 << 20
	// MaxIncludes is how deep files may include each other.
	MaxIncludes = 10
	// MaxLevels is how many entries a hierarchy may have. Each is compared with every level of overrides.
	MaxLevels = 100
	// MaxChain is how many variables may depend on each other in a row. Following a
	// chain costs stack.
	MaxChain = 1000
	// MaxDepth is how deep lists and maps may be nested.
	MaxDepth = 100
	// MaxValues is how many values may be written out: a hundred for each of ten
	// thousand resources.
	MaxValues = 1_000_000
	// MaxParsed is how many values and references one file may have together. They are
	// counted before it is parsed, when they cannot be told apart yet.
	MaxParsed = 1_500_000
	// MinAliased and MaxAliased bound how many values all aliases may stand for.
	// Between them the bound is ten for each value that is written out.
	MinAliased, MaxAliased = 500_000, 10_000_000
	// MaxLinks is how many references to other resources there may be, written out or
	// behind aliases: twice those of a thousand publishers with a thousand subscribers.
	MaxLinks = 2_000_000
	// MaxSteps is how many commands a group with `steps` may name, directly or through other groups. Repeats count.
	MaxSteps = 50_000
	// MaxStepDepth is how deep groups with `steps` may name each other.
	MaxStepDepth = 100
	// MaxLine is how many bytes of a line are searched for a place. People do not
	// write longer lines, and searching generated ones takes too long.
	MaxLine = 2000
	// MaxUnrolled is how many resources all for_each may make together.
	MaxUnrolled = 100_000
	// MaxMatches bounds how often a pattern of inputs is compared with a declared path.
	MaxMatches = 4_000_000
	// MaxGuesses bounds how many names are compared with references that name
	// nothing: a file may have very many of both.
	MaxGuesses = 200_000
	// MaxPath is the length of a path, in bytes, that operating systems accept.
	MaxPath = 4096
)

// TooManyLinks and ReduceLinks are the message and the suggestion about more than MaxLinks references.
const (
	TooManyLinks = "more than 2,000,000 references between resources"
	ReduceLinks  = "split it into several manifests, or let the resources subscribe to one that stands for many"
)

// TooLarge is the message about a manifest above MaxSize.
var TooLarge = fmt.Sprintf("the manifest is larger than %d MiB", MaxSize>>20)
