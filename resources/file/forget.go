package file

import (
	"sync"

	"github.com/settle-cm/settle/resources/internal/kit"
)

// forget discards the resolved symlinks and the predictions of a plan; see kit.Caches.
func (w *world) forget() {
	w.plannedParents.Clear()
	w.linked.Clear()
	w.indexLinked, w.indexModes = sync.Once{}, sync.Once{}
	if w.Copies == nil {
		return
	}
	for path, value := range w.Copies.Range {
		if _, isPending := value.(kit.PendingCopy); !isPending {
			continue
		}
		w.Copies.Delete(path)
		declared, _ := w.paths.Load(path)
		if f, ok := declared.(*file); ok && (f.source != "" || f.download != nil || f.decrypted != nil) {
			w.Copies.Store(path, true) // as after Decode
		}
	}
}
