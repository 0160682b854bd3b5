package model

// Checkout describes the project's git checkout on the controller, the machine that runs a command over ssh.
type Checkout struct {
	Commit string `json:"commit"` // "" if the project is not in git
	Prefix string `json:"prefix"` // the manifest's directory within the repository
	By     string `json:"by"`     // who ran the command, as USER@HOST
	Doubt  string `json:"doubt"`  // why its history may be incomplete, such as a shallow clone, or ""

	Authorship Authorship `json:"authorship,omitzero"` // identifies Commit across rebases
}

// Authorship identifies a git commit even after it is rebased or amended.
type Authorship struct {
	Sum       string `json:"sum"`       // digest of the author, author date and subject
	Committed int64  `json:"committed"` // commit time in Unix seconds; a rewritten commit is never older
}
