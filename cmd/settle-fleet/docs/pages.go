// Package docs embeds the fleet manual for `settle help` in cmd/settle. It lives here because go:embed cannot reach outside
// a package's directory.
package docs

import "embed"

// Pages has the Markdown files of this folder.
//
//go:embed *.md
var Pages embed.FS
