package exec

import (
	"encoding/json"
	"testing"

	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

func TestDigestOfAURLByTheFirstFormulaStaysValid(t *testing.T) {
	const stored, rotated, moved = "postgres://app:old@one/shop", "postgres://app:new@one/shop", "postgres://app:old@two/shop"
	key := []byte("key")
	read := func(url string) *impliedInputs {
		commands := NewCommands(Inherited{Environ: []string{"URL=" + url}})
		c := &command{w: &world{Commands: commands}, shell: true, text: commandText{filled: "migrate $URL"}}
		return &impliedInputs{list: c.readVariables(key, account{})}
	}
	record := attributeRecord{Sum: "sum", Implied: map[string]string{
		sumTexts(key, []string{"variable", "URL"}): sumTexts(key, []string{"URL", stored}),
	}}
	expect := func(url, want string) {
		t.Helper()
		text, _ := json.Marshal(record)
		if got := read(url).compare(&inputfiles.Found{Sum: record.Sum, Record: string(text)}); got != want {
			t.Errorf("%s: got %q, want %q", url, got, want)
		}
	}
	expect(stored, "")
	expect(moved, "$URL changed")
	if !read(stored).addMissing(&record) {
		t.Error("the record keeps the first formula")
	}
	expect(rotated, "")
	expect(moved, "$URL changed")
}
