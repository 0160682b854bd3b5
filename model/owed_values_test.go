package model

import (
	"fmt"
	"reflect"
	"testing"
)

func TestOwedValuesAreLimitedAndSurviveACompaction(t *testing.T) {
	var records []Record
	for n := range maxOwedValues + 5 {
		records = append(records,
			Record{Kind: RecordOwed, ID: "s", By: "p", Run: "1", ValueSum: fmt.Sprint("sum", n)},
			Record{Kind: RecordSettled, ID: "s", Delivers: []string{"other"}})
	}
	memory := Replay(records)
	owed := memory.OwedValues["s"]
	if len(memory.Owed) != 0 || len(owed) != maxOwedValues || owed[0].ValueSum != "sum5" {
		t.Fatalf("owed %v, and for values %v", memory.Owed, owed)
	}
	if compacted := Replay(memory.Records()).OwedValues["s"]; !reflect.DeepEqual(compacted, owed) {
		t.Errorf("after a compaction: %v, want %v", compacted, owed)
	}
}

func TestAFinishedRebootIsOwedForNoValues(t *testing.T) {
	records := []Record{
		{Kind: RecordOwed, ID: "reboot", By: "p", Run: "1", ValueSum: "sum"},
		{Kind: RecordBegan, ID: "reboot", Run: "1", Boot: "earlier"},
	}
	if owed := ReplayAt(records, Present{Boot: "present"}).OwedValues; owed != nil {
		t.Errorf("still owed: %v", owed)
	}
}
