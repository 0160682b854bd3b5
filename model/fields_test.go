package model_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// The author of each type has to read these three structs, and a released field can never be removed. The lists include
// the fields of embedded structs.
func TestAskDecisionAndAboutGetNoNewField(t *testing.T) {
	for _, row := range []struct {
		typ             reflect.Type
		fields, instead string
	}{
		{
			reflect.TypeFor[model.Ask](),
			`ID Refresh Restart RefreshedBy Owed Unfinished LastState SkipGuards Acted Probe RemembersState Preview Early Ahead Peers
			Owner Recall Batched IsRepeated IsSecondLook IsHeld IsAside IsAfterWalks Reached Proof NeedsReversal Departure`,
			"pass a value of the run in the Options of the type that needs it, through resources.World; " +
				"for another kind of check, add a function to model.Footprint",
		},
		{
			reflect.TypeFor[model.Decision](),
			`Act Action Reason Read Unread Guards Missing Diff Shared InputSum MayChange Warnings Obstacles LastState Causes Notes
			Leaves Traces Keep Binds FormerDiff ShownDiff Lacks Brief Optional Quiet Hedged Foreseen Reversal Reentries
			Prospects Stops LacksBackup MayFail Closes KnowsSpellings KeepsGate Readings Alerts Once Gauges`,
			"use a model.Cause for a reason, model.Brief for a text in a report, and model.Reversal for an undo; " +
				"for another kind of check, add a function to model.Footprint",
		},
		{
			reflect.TypeFor[model.About](),
			`Command Cwd Expects User Quiet Creates Check MayChange Journaled Reboots Watches Waits Guarded Joins KeepsState
			IsLoginKey Unconditional MinGrace Inputs Sources ProjectFiles Decrypted Independent Surroundings Environ Stays Paths`,
			"add a field to model.Footprint, and set it in the decoder; use model.Type if it holds for all resources of a type",
		},
	} {
		pinned := strings.Fields(row.fields)
		for _, name := range pinned {
			if _, ok := row.typ.FieldByName(name); !ok {
				t.Errorf("%s has lost the field %s, which other programs may use", row.typ, name)
			}
		}
		for _, field := range reflect.VisibleFields(row.typ) {
			if !slices.Contains(pinned, field.Name) {
				t.Errorf("%s has the new field %s. Instead, %s. See \"Adding things\" in cmd/ARCHITECTURE.md", row.typ, field.Name, row.instead)
			}
		}
	}
}
