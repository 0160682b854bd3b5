package model

// Purpose is what the loader does with a property beyond checking its Kind. Nothing
// depends on the name of a property.
type Purpose uint8

// The purposes of properties.
const (
	ForType     Purpose = iota // only the type reads it
	ForName                    // the resource's name stands for it when it is left out; with Path it is the managed path
	ForCommand                 // the same for a command: the name may have raw expressions, and sensitive needs the property
	ForContent                 // one of the properties that give a file its content
	ForJinja                   // the same, as the path of a Jinja template
	ForValues                  // more values for the template in the property that is ForJinja
	ForVariable                // a variable of a type that is a folder
	ForDecrypt                 // true asks for the clear text of the file in source, which becomes the item of this property
)

// Verb is a word for what a resource does.
type Verb struct {
	Future string `json:"future"` // install
	Past   string `json:"past"`   // installed
}

// Verbs are the words of a type for those actions that "create", "change" and "remove" do not fit.
type Verbs map[Action]Verb
