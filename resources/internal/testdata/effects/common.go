package effects

// common has the edits of model.Common. They are made on each tested type that has no property of the same name.
var common = map[string]Edit{
	"name":           {From: "x", To: "y", Effects: "plan undo"},
	"alias":          {To: "y", Effects: "plan"},
	"for_each":       {From: "[a]", To: "[b]", With: map[string]string{"description": `"${each.value}"`}, Effects: "plan"},
	"description":    {To: "text", Effects: "plan"},
	"tags":           {To: "web", Effects: "plan"},
	"when":           {To: "1 < 2", Effects: "plan"},
	"control":        {To: "{if: 1 < 2}", Effects: "plan"},
	"require":        {To: "exec#other", Effects: "plan"},
	"subscribe":      {To: "exec#other", Effects: "plan"},
	"before":         {To: "exec#last", Effects: "plan"},
	"notify":         {To: "exec#last", Effects: "plan"},
	"on_refresh":     {To: "check", Effects: "plan"},
	"timeout":        {To: "5m", Effects: "plan undo"},
	"tries":          {To: "2", Effects: "plan"},
	"try_sleep":      {To: "2s", Effects: "plan"},
	"sensitive":      {To: "true", Effects: "plan undo row"},
	"keep":           {To: "true", Effects: "plan"},
	"own":            {To: "false", Effects: "plan"}, // an exec refuses true
	"undo":           {To: "false", Effects: "plan"},
	"ignore_failure": {To: "true", Effects: "plan"},
}
