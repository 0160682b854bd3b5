package value

// Null is a YAML null inside a list or map. A path that ends at a Null has no value, as if the key were missing.
type Null struct{}
