package value

// Null is null in a list or a map. A path that ends at it leads to nothing, as one to a missing key does.
type Null struct{}
