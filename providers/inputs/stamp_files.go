package inputs

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// If all outputs of a command are empty, they are stamp files, as in a Makefile. Their content never changes, and their time
// changes in every checkout. So the Memory has a token for the command's last run, and a command that reads a stamp file gets
// that token as an attribute of the file.

// runSuffix follows the id of a command in the key of its token.
const runSuffix = outputsSuffix + "\x00run"

// stampFiles is an index of the commands that have a token.
type stampFiles struct {
	mu      sync.Mutex
	writers map[string]string // their ids, by the absolute path of each output; nil before the first use
}

// lockStampFiles locks m.stampFiles, and fills it on the first call.
func (m *Memory) lockStampFiles() {
	m.stampFiles.mu.Lock()
	if m.stampFiles.writers != nil {
		return
	}
	m.stampFiles.writers = map[string]string{}
	var ids []string
	m.mu.Lock()
	for key := range m.lists {
		if id, ok := strings.CutSuffix(key, runSuffix); ok {
			ids = append(ids, id)
		}
	}
	m.mu.Unlock()
	for _, id := range ids {
		m.indexStampFiles(id)
	}
}

// indexStampFiles adds the stored outputs of a command with a token to the locked index.
func (m *Memory) indexStampFiles(id string) {
	if m.recall(id+runSuffix) == "" {
		return
	}
	for _, f := range m.listStored(id, id+outputsSuffix) {
		m.stampFiles.writers[f.path] = id
	}
}

// saveRun implements Found.SaveRun.
func (m *Memory) saveRun(id, token string) {
	m.lockStampFiles()
	defer m.stampFiles.mu.Unlock()
	m.remember(id+runSuffix, token)
	m.indexStampFiles(id)
}

// addStampFiles sets Found.Run and Found.SaveRun for outputs. For inputs, it adds the tokens of the stamp files to Found.Attributes.
func (m *Memory) addStampFiles(q *Query, files []file, found *Found) {
	if q.AreOutputs {
		found.Run, found.SaveRun = m.recall(q.ID+runSuffix), func(token string) { m.saveRun(q.ID, token) }
		return
	}
	m.lockStampFiles()
	defer m.stampFiles.mu.Unlock()
	if len(m.stampFiles.writers) == 0 {
		return
	}
	empty, attributes := sumEmpty(q.Key), map[string]string{}
	for i := range files {
		if files[i].sum != empty {
			continue
		}
		path := files[i].path
		id, isStamp := m.stampFiles.writers[filepath.Clean(absolute(q.Dir, path))]
		if token := m.recall(id + runSuffix); isStamp && token != "" && !slices.Contains(q.LaterWriters, id) {
			attributes[sumAttribute(q.Key, path, "run "+token)] = path
		}
	}
	found.StampFiles = maps.Clone(attributes)
	maps.Copy(attributes, found.Attributes) // which belongs to a shared scan
	found.Attributes = attributes
}
