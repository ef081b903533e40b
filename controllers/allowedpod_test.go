package controllers

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

func TestAPodGetsNoRightsThatWereNotGranted(t *testing.T) {
	sidecar := func(fields string) string { return `sidecars: [{name: a, image: "proxy:1", ` + fields + `}]` }
	volume := func(source string) string { return `volumes: [{name: a, ` + source + `}]` }
	token := volume(`projected: {sources: [{serviceAccountToken: {path: token}}]}`)
	images, secrets := Allowed{Images: []string{"proxy:*"}}, Allowed{Secrets: []string{"chat-*"}}
	account, baseline := Allowed{ServiceAccounts: []string{"chat"}}, Allowed{PodSecurity: "baseline"}
	for _, test := range []struct {
		allowed   Allowed
		pod, want string
	}{
		{Allowed{}, sidecar(""), ""},
		{images, sidecar(""), ""},
		{images, `sidecars: [{name: a, image: evil}]`, "spec.pod.sidecars[0].image: evil is not allowed"},
		{images, `initContainers: [{name: a, image: evil}]`, "spec.pod.initContainers[0].image: evil is not allowed"},
		{images, `sidecars: [{name: a, image: "starling:v1"}]`, "starling:v1 is not allowed"},
		{images, volume(`image: {reference: evil}`), "spec.pod.volumes[0].image.reference: evil is not allowed"},

		{secrets, volume(`secret: {secretName: chat-db}`), ""},
		{secrets, volume(`secret: {secretName: db}`), "spec.pod.volumes[0].secret.secretName: db is not allowed"},
		{secrets, sidecar(`envFrom: [{secretRef: {name: db}}]`), "spec.pod.sidecars[0].envFrom[0].secretRef: db is not"},
		{secrets, `env: [{name: secret, value: db}]`, ""},
		{Allowed{}, volume(`configMap: {name: db}`), ""},
		{secrets, volume(`configMap: {name: db}`), "--allowed-config-maps: must be one of chat-*"},
		{Allowed{Secrets: []string{}, ConfigMaps: []string{"db"}}, volume(`configMap: {name: db}`), ""},

		{Allowed{}, `serviceAccountName: chat`, "--allowed-service-accounts: none is allowed"},
		{account, `serviceAccountName: admin`, "spec.pod.serviceAccountName: admin is not allowed"},
		{account, `serviceAccountName: chat, ` + token, ""},
		{account, token, "requires a spec.pod.serviceAccountName"},
		{account, volume(`projected: {sources: [{podCertificate: {}}]}`), "requires a spec.pod.serviceAccountName"},

		{Allowed{}, volume(`persistentVolumeClaim: {claimName: db}`), "persistentVolumeClaim is not allowed"},
		{Allowed{}, volume(`ephemeral: {}`), "ephemeral is not allowed by the operator's --allowed-volume-types"},
		{Allowed{}, volume(`emptyDir: {}, csi: {driver: vault}`), "csi is not allowed"},
		{Allowed{VolumeTypes: []string{"csi"}}, volume(`csi: {driver: vault}`), ""},
		{Allowed{PodSecurity: "privileged"}, volume(`hostPath: {path: /}`), "hostPath is not allowed"},
		{Allowed{VolumeTypes: []string{"hostPath"}}, volume(`hostPath: {path: /}`), "--pod-security=restricted"},
		{Allowed{VolumeTypes: []string{"hostPath"}, PodSecurity: "privileged"}, volume(`hostPath: {path: /}`), ""},

		{Allowed{}, `securityContext: {runAsUser: 1000, fsGroup: 1000}`, ""},
		{Allowed{}, `securityContext: {runAsUser: 0}`, "runAsUser=0"},
		{Allowed{}, `securityContext: {runAsNonRoot: false}`, "runAsNonRoot"},
		{Allowed{}, `securityContext: {seccompProfile: {type: Unconfined}}`, "seccompProfile"},
		{Allowed{}, `securityContext: {sysctls: [{name: kernel.msgmax, value: "1"}]}`, "sysctls"},
		{Allowed{}, `containerSecurityContext: {capabilities: {add: [NET_ADMIN]}}`, `container "gateway"`},
		{Allowed{}, sidecar(`securityContext: {allowPrivilegeEscalation: true}`), "allowPrivilegeEscalation"},
		{Allowed{}, sidecar(`ports: [{containerPort: 1, hostPort: 22}]`), "hostPort"},
		{Allowed{}, sidecar(`livenessProbe: {httpGet: {host: db.example, port: 80}}`), "probe or lifecycle host"},
		{baseline, sidecar(`securityContext: {runAsUser: 0, runAsNonRoot: false}`), ""},
		{baseline, sidecar(`securityContext: {privileged: true}`), "--pod-security=baseline: privileged"},
		{Allowed{}, sidecar("") + `, annotations: {container.apparmor.security.beta.kubernetes.io/a: unconfined}`, "AppArmor"},
		{Allowed{}, `annotations: {container.apparmor.security.beta.kubernetes.io/gateway: unconfined}`, ""},
	} {
		var spec v1alpha1.RealtimeClusterSpec
		require.NoError(t, yaml.UnmarshalStrict([]byte("{"+test.pod+"}"), &spec.Pod))
		if err := test.allowed.check(&spec, "starling:v1"); test.want == "" {
			require.NoError(t, err, test.pod)
		} else {
			require.ErrorContains(t, err, test.want, test.pod)
		}
	}
}

func TestTyposInWhatIsAllowedAreRefused(t *testing.T) {
	require.NoError(t, Allowed{VolumeTypes: []string{"csi"}, PodSecurity: "baseline"}.Validate())
	require.ErrorContains(t, Allowed{VolumeTypes: []string{"pvc"}}.Validate(), `--allowed-volume-types: "pvc" must be`)
	require.ErrorContains(t, Allowed{PodSecurity: "Baseline"}.Validate(), "must be restricted, baseline or privileged")
	require.ErrorContains(t, Allowed{ServiceAccounts: []string{"*-db"}}.Validate(), "--allowed-service-accounts")
}

// TestEveryWayToNameAnObjectInAPodIsChecked sets each string in Kubernetes' types to its own path.
// It fails if a newer version of them has a reference that the operator would miss.
func TestEveryWayToNameAnObjectInAPodIsChecked(t *testing.T) {
	var paths []string
	var fill func(v reflect.Value, path string)
	fill = func(v reflect.Value, path string) {
		switch v.Kind() {
		case reflect.String:
			v.SetString(path)
			paths = append(paths, path)
		case reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			fill(v.Elem(), path)
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			fill(v.Index(0), path)
		case reflect.Struct:
			for field, value := range v.Fields() {
				if field.Type.PkgPath() != "k8s.io/apimachinery/pkg/apis/meta/v1" && field.IsExported() {
					fill(value, path+"."+field.Name)
				}
			}
		}
	}
	var pod v1alpha1.PodSpec
	fill(reflect.ValueOf(&pod).Elem(), "")
	for kind, least := range map[string]int{"Secret": 17, "ConfigMap": 8} {
		var want, got []string
		for _, path := range paths {
			isOther := strings.HasPrefix(path, ".ImagePullSecrets") || strings.HasSuffix(path, ".Key") ||
				strings.HasSuffix(path, ".Path") || strings.HasSuffix(path, ".SecretFile") // a file of the node, for cephfs
			if strings.Contains(path, kind) && !isOther {
				want = append(want, path)
			}
		}
		for _, ref := range podReferences(&pod, strings.ToLower(kind[:1])+kind[1:]) {
			got = append(got, ref.name)
		}
		require.ElementsMatch(t, want, got)
		require.GreaterOrEqual(t, len(got), least)
	}
}
