package model

// Purpose selects special handling of a property by the loader, beyond validating its Kind. The loader never relies on a
// property's name for this.
type Purpose uint8

// The purposes of properties.
const (
	ForType     Purpose = iota // no special handling
	ForName                    // defaults to the resource's name; with the kind Path, it is the managed path
	ForCommand                 // like ForName, for a command: the name may have raw expressions; `sensitive` requires it
	ForContent                 // supplies a file's content
	ForJinja                   // supplies a file's content as the path of a Jinja template
	ForValues                  // extra values for the ForJinja template
	ForVariable                // a variable of a type that is defined in a folder
	ForDecrypt                 // if true, the loader decrypts `source` and stores the plaintext as this property's item
)

// Verb is the word that reports use for a resource's action.
type Verb struct {
	Future string `json:"future"` // such as "install"
	Past   string `json:"past"`   // such as "installed"
}

// Verbs are a type's replacements for the default verbs "create", "change" and "remove".
type Verbs map[Action]Verb
