package redact

import (
	"reflect"
	"slices"

	"github.com/settle-cm/settle/model"
)

// idFields are the fields with ids and tags of resources. These are not redacted, because programs pass them back.
var idFields = []string{
	"ID", "Alias", "Edges", "Failed", "Owed", "Cleanups", "Repaired", "By", "Worse", "NotAsked", "Tags", "Instances",
}

// hasIDs reports whether a field has only ids or tags.
func hasIDs(field reflect.StructField) bool {
	if field.Name == "Resources" { // elsewhere it has whole results
		return field.Type == reflect.TypeFor[[]string]()
	}
	return slices.Contains(idFields, field.Name)
}

// RedactData redacts, in place, the reports and all other exported strings that can be reached from pointer. A command
// calls it before it formats its result, so that a new field or page needs no code for secrets. Redacting
// the formatted text instead would miss a secret that the format has wrapped or shortened.
func (s *Set) RedactData(pointer any) {
	if s.current() != nil {
		s.redactValue(reflect.ValueOf(pointer).Elem())
	}
}

func (s *Set) redactValue(v reflect.Value) {
	if !v.CanSet() { // a nil pointer, or an unexported field
		return
	}
	if report, ok := v.Addr().Interface().(*model.Report); ok {
		*report = s.RedactReport(*report)
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(s.Redact(v.String()))
	case reflect.Pointer:
		s.redactValue(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			s.redactValue(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if !hasIDs(v.Type().Field(i)) {
				s.redactValue(v.Field(i))
			}
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			copied := reflect.New(value.Type()).Elem()
			copied.Set(value)
			s.redactValue(copied)
			v.SetMapIndex(key, copied)
		}
	default:
	}
}
