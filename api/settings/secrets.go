package settings

import (
	"fmt"
	"reflect"
	"strings"
)

// SecretRef is a reference to a Secret and the field that has it, such as
// spec.auth.jwt.keys[0].secretRef.
type SecretRef struct {
	Field string
	SecretKeyReference
}

// SecretRefs returns all references to Secrets, in any field.
func (s Settings) SecretRefs() []SecretRef {
	var refs []SecretRef
	visit(reflect.ValueOf(s), "spec", func(field string, v reflect.Value) bool {
		if s3, ok := reflect.TypeAssert[S3](v); ok && s3.PodIdentity {
			return false // its references are empty
		}
		ref, ok := reflect.TypeAssert[SecretKeyReference](v)
		if ok {
			refs = append(refs, SecretRef{field, ref})
		}
		return !ok
	})
	return refs
}

// visit calls f with the path and value of each field in v. It skips the content of a value for
// which f returns false.
func visit(v reflect.Value, path string, f func(path string, v reflect.Value) bool) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			visit(v.Elem(), path, f)
		}
		return
	case reflect.Slice:
		for i := range v.Len() {
			visit(v.Index(i), fmt.Sprintf("%s[%d]", path, i), f)
		}
		return
	}
	if !f(path, v) || v.Kind() != reflect.Struct {
		return
	}
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		visit(v.Field(i), path+"."+name, f)
	}
}
