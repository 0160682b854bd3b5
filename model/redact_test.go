package model_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
)

const password = "hunter22"

func hidePassword(text string) string { return strings.ReplaceAll(text, password, "***") }

// clearFields are the strings of a report that are not redacted, by the reason for that. Any other
// string has to be redacted, so a new field fails the test until it is in Report.Redact or here.
var clearFields = map[string][]string{
	"it is never printed, and the state has only its digest": {"Problem.OnceKey"},
	"it is one of the fixed words of settle or of a type": {
		"Report.Schema", "Report.Version", "Report.Mode", "ResourceReport.Action", "ResourceReport.Signal",
		"Verb.Future", "Verb.Past", "Presentation.Expects", "GuardResult.Property", "Cause.Kind", "Cause.Property",
		"Object.Kind", "Problem.Property", "CheckReport.Status", "CheckReport.Before", "CheckReport.AfterUndo", "AccessRow.Result",
		"Opening.Result", "HoldTerms.Rule", "LeftBehind.Access",
	},
	"it is the name of a property or a variable": {"Given.Name", "Brief.Defaults", "Problem.Variable"},
	"it is the id of a run": {
		"Report.Run", "Report.Continues", "ResourceReport.OutsideSince", "UndoReport.Run", "Held.Run", "SingleHold.Run",
	},
	"it identifies a resource, and settle warns of a secret in a name": {
		"Declaration.ID", "Declaration.Type", "Declaration.Name", "Declaration.Alias", "Declaration.Tags",
		"Declaration.Instances", "RoleInstance.ID", "ResourceReport.RefreshedBy", "ResourceReport.RootCause", "Problem.ID",
		"LeftBehind.ID", "CheckReport.ID", "Stayed.ID", "UndoReport.Worse", "UndoReport.Secrets", "Held.Resources",
		"Report.Withheld", "UndoReport.Broken", "Held.Worse", "UndoReport.Readmitted", "UndoReport.Outside", "UndoReport.Held",
		"SingleHold.Resources", "SingleHold.Worse", "Report.ThenStarted",
	},
	"it says where the manifest, the host or the state is": {
		"Report.Manifest", "Report.Name", "Report.Host", "Pos.File", "State.Dir", "Backup.Dir", "Backup.RestoreFlags",
	},
}

// fill puts the password into every string below a value. Each list and each map gets one item.
func fill(t *testing.T, v reflect.Value) {
	t.Helper()
	switch v.Kind() {
	case reflect.String:
		v.SetString("with " + password)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(t, v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(t, v.Index(0))
	case reflect.Array:
		fill(t, v.Index(0))
	case reflect.Map:
		item := reflect.New(v.Type().Elem()).Elem()
		fill(t, item)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.Zero(v.Type().Key()), item)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return
		}
		for _, field := range v.Fields() {
			fill(t, field)
		}
	case reflect.Interface:
		t.Fatalf("a report has a %s, whose strings cannot be listed", v.Type())
	default:
	}
}

// visitStrings calls a function for every string below a value, with the name of its field as TYPE.FIELD.
func visitStrings(v reflect.Value, name string, visit func(name, text string)) {
	switch v.Kind() {
	case reflect.String:
		visit(name, v.String())
	case reflect.Pointer:
		visitStrings(v.Elem(), name, visit)
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, item := range v.Seq2() {
			visitStrings(item, name, visit)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			visitStrings(value, v.Type().Name()+"."+field.Name, visit)
		}
	default:
	}
}

func TestEveryStringOfAReportIsRedactedOrHasAReason(t *testing.T) {
	var report model.Report
	fill(t, reflect.ValueOf(&report).Elem())
	report.Redact(hidePassword)

	reasons := map[string]string{}
	for reason, names := range clearFields {
		for _, name := range names {
			reasons[name] = reason
		}
	}
	var seen []string
	visitStrings(reflect.ValueOf(report), "", func(name, text string) {
		seen = append(seen, name)
		reason, staysClear := reasons[name]
		switch {
		case staysClear && text != "with "+password:
			t.Errorf("%s has become %q, although %s", name, text, reason)
		case !staysClear && text != "with ***":
			t.Errorf("%s is %q: redact it in Report.Redact, or give the reason why it stays in clearFields", name, text)
		}
	})
	for name := range reasons {
		if !slices.Contains(seen, name) {
			t.Errorf("clearFields has %s, which is no string of a report", name)
		}
	}
}

func TestRedactingLeavesWhatAReportSharesWithOthers(t *testing.T) {
	labels, values := map[string]string{"token": password}, []model.ValueUse{{Value: password}}
	report := model.Report{Labels: labels, Resources: []model.ResourceReport{{Values: values}}}
	report.Redact(hidePassword)
	if labels["token"] != password || values[0].Value != password {
		t.Errorf("the labels of the command are now %v, and the values of the resource %v", labels, values)
	}
}
