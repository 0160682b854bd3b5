package render

import (
	"reflect"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestAPlanShowsEveryStringOfSurroundings(t *testing.T) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[model.Surroundings]()) {
		if field.Type.Kind() != reflect.String {
			continue
		}
		o := outcome("exec#a", 1, model.WouldRun, "runs every time")
		reflect.ValueOf(&o.Brief.Surroundings).Elem().FieldByIndex(field.Index).SetString("declared\x1bvalue")
		o.Cwd = o.Brief.Surroundings.Cwd
		for _, name := range []string{"text", "markdown", "html"} {
			format, _ := FindFormat(name)
			text := string(format.Render([]model.Report{report("plan", 0, []model.ResourceReport{o})}, Options{}))
			if !strings.Contains(text, ": declared") && !strings.Contains(text, ">declared") || strings.Contains(text, "declared\x1b") {
				t.Errorf("%s does not show the escaped value of Surroundings.%s: add it to listSurroundings", name, field.Name)
			}
		}
	}
}
