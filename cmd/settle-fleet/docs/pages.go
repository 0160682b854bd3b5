// Package docs hands the fleet's pages to settle help. It is here because a package embeds only the files below it.
package docs

import "embed"

// Pages has the Markdown files of this folder.
//
//go:embed *.md
var Pages embed.FS
