package effects

// common has the edits of model.Common. They are made on each tested type that has no property of the same name.
var common = map[string]Edit{
	"name":           {From: "x", To: "y", Effects: "plan undo hold"},
	"alias":          {To: "y", Effects: "plan hold"},
	"for_each":       {From: "[a]", To: "[b]", With: map[string]string{"description": `"${each.value}"`}, Effects: "plan hold"},
	"description":    {To: "text", Effects: "plan hold"},
	"tags":           {To: "web", Effects: "plan hold"},
	"when":           {To: "1 < 2", Effects: "plan hold"},
	"control":        {To: "{if: 1 < 2}", Effects: "plan hold"},
	"require":        {To: "exec#other", Effects: "plan hold"},
	"subscribe":      {To: "exec#other", Effects: "plan hold"},
	"before":         {To: "exec#last", Effects: "plan hold"},
	"notify":         {To: "exec#last", Effects: "plan hold"},
	"on_refresh":     {To: "check", Effects: "plan hold"},
	"timeout":        {To: "5m", Effects: "plan undo hold"},
	"tries":          {To: "2", Effects: "plan hold"},
	"try_sleep":      {To: "2s", Effects: "plan hold"},
	"sensitive":      {To: "true", Effects: "plan undo row hold"},
	"keep":           {To: "true", Effects: "plan hold"},
	"own":            {To: "false", Effects: "plan hold"}, // an exec refuses true
	"undo":           {To: "false", Effects: "plan hold"},
	"ignore_failure": {To: "true", Effects: "plan hold"},
}
