package controllers

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

func TestASecretThatRunningGatewaysLoseIsReported(t *testing.T) {
	f := running(t, `storage: {postgres: {urlSecretRef: {name: db, key: url}}}`)
	requireMissing := func(what string) {
		t.Helper()
		require.LessOrEqual(t, f.settle(), faultWait, "Secrets are not watched")
		state, message := f.condition(v1alpha1.ConditionDegraded)
		require.Equal(t, "True/SecretMissing", state)
		require.Equal(t, 1, strings.Count(message, what+" is missing"), message)
	}
	edit(f, "db", func(s *corev1.Secret) { s.Data = map[string][]byte{"ulr": []byte("postgres://db")} })
	requireMissing("the key url of Secret db")
	require.NoError(t, f.Delete(t.Context(), read[corev1.Secret](f, "db")))
	requireMissing("Secret db")

	require.NoError(t, f.Create(t.Context(), &corev1.Secret{
		Namespace: "web", Name: "db", Data: map[string][]byte{"url": []byte("postgres://db")},
	}))
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "False/AsExpected", state)
}
