package model_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

var deploySignature = &model.Signature{Task: "deploy", Parameters: []model.Parameter{
	{Name: "env", IsRequired: true}, {Name: "count", Default: "1", HasLiteral: true}, {Name: "tag", IsRequired: true},
}}

func TestBindNamesTheCall(t *testing.T) {
	for _, row := range []struct{ words, name, others, rest string }{
		{words: "prod,v1", name: "deploy env=prod tag=v1"},
		{words: "tag=v1,prod,count=1,test,x", name: "deploy env=prod tag=v1", rest: "test,x"},
		{words: "env=prod,v1,count=2,other=3", name: "deploy env=prod count=2 tag=v1", others: "other=3"},
		{words: "a b,it's", name: `deploy env='a b' tag='it'\''s'`},
		{words: "é,a\nb", name: `deploy env=é tag="a\nb"`},
		{words: ",https://x/?a=b", name: "deploy env='' tag='https://x/?a=b'"},
	} {
		b, err := deploySignature.Bind(strings.Split(row.words, ","))
		name := deploySignature.Spell(deploySignature.Call(b.Values).Values)
		got := []string{name, strings.Join(b.Others, ","), strings.Join(b.Rest, ",")}
		if want := []string{row.name, row.others, row.rest}; err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: got %q, %v; want %q", row.words, got, err, want)
		}
		if !deploySignature.HasCall("exec#" + name) {
			t.Errorf("%q is no call of its task", name)
		}
	}
	for _, id := range []string{"exec#deploy-all", "exec#deploy now", "exec#deploy other=1", "file#deploy"} {
		if deploySignature.HasCall(id) {
			t.Errorf("%q counts as a call", id)
		}
	}
}

func TestOnlyTheOldestCallsExpire(t *testing.T) {
	task := model.Resource{Type: "exec", Name: "deploy", Origin: model.Origin{Call: &model.TaskCall{Signature: deploySignature}}}
	memory := model.Memory{LastStates: map[string]string{"exec#gone env=a": "x"}, LastRuns: map[string]string{}}
	for n := range model.KeptBuilds + 1 {
		id := fmt.Sprint("exec#deploy env=", n)
		memory.LastStates[id], memory.LastRuns[id] = "x", fmt.Sprintf("%03d", model.KeptBuilds-n)
	}
	var dropped []string
	for _, record := range memory.DropLastStates(&model.Manifest{Resources: []model.Resource{task}}) {
		dropped = append(dropped, record.ID)
	}
	if want := []string{fmt.Sprint("exec#deploy env=", model.KeptBuilds), "exec#gone env=a"}; !slices.Equal(dropped, want) {
		t.Errorf("dropped %q, want %q", dropped, want)
	}
}
