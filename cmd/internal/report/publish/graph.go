package publish

import (
	"cmp"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// Graph returns the graph of the selected resources, with the edges between them.
func Graph(all []render.Edge, m *model.Manifest, results map[string]*model.ResourceReport) render.Graph {
	g := render.Graph{Name: cmp.Or(m.Name, m.Path), Nodes: []render.Node{}, Edges: []render.Edge{}}
	kept := map[string]bool{}
	for i := range m.Resources {
		id := m.Resources[i].ID()
		kept[id] = true
		node := render.Node{ID: id, Result: results[id]}
		if node.Result != nil {
			node.Status = node.Result.Status.String()
		}
		g.Nodes = append(g.Nodes, node)
	}
	for _, e := range all {
		if kept[e.From] && kept[e.To] {
			g.Edges = append(g.Edges, e)
		}
	}
	return g
}
