package model

// Instance is an enabled use of a type from the project's folders, also inside another role.
type Instance struct {
	Ref
	Pos
	Dir string // the type's folder; absolute

	// Data is nil unless the type has the key `data`. The other fields apply only then.
	Data        *RoleData
	DataName    string // the value of var.name
	IsSeparate  bool   // the instance has `separate: true`
	IsUndecided bool   // a fact has yet to decide whether the instance is enabled
}

// RoleData is the key `data` of a type.yaml, with which a role guards its data against a rename.
type RoleData struct {
	// Exists is a shell script that gets an instance's name as $1. It exits 0 if the instance has data, and 1 if not.
	Exists string
	// Rename is the command that moves the data from the name $1 to the name $2. It is shown, and never run.
	Rename string
}
