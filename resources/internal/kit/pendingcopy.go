package kit

import "github.com/settle-cm/settle/model/download"

// PendingCopy is the origin of the content that a file resource plans to write. The type archive reads it.
type PendingCopy struct {
	Source   string            // path of the file that is copied; "" for a download
	Checksum download.Checksum // of a download, if it is declared
}
