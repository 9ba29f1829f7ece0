{{- define "rmqtt.name" -}}
{{ ternary .Release.Name (printf "%s-rmqtt" .Release.Name) (contains "rmqtt" .Release.Name) | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "rmqtt.selector" -}}
app.kubernetes.io/name: rmqtt
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "rmqtt.secret" -}}
{{ .Values.existingSecret | default (include "rmqtt.name" .) }}
{{- end }}

{{- define "rmqtt.scheme" -}}
{{- if and .Values.tls.https (not .Values.tls.secretName) }}{{ fail "tls.https requires tls.secretName" }}{{ end -}}
{{- if .Values.tls.https }}https{{ else }}http{{ end -}}
{{- end }}

{{- /*
The user's affinity, plus a preference for separate machines and zones. A soft spread constraint cannot express the zones:
the scheduler ignores all of them for a machine that lacks the label of one.
*/}}
{{- define "rmqtt.affinity" -}}
{{- $affinity := .Values.affinity | default dict | deepCopy }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $terms := $anti.preferredDuringSchedulingIgnoredDuringExecution | default list }}
{{- $selector := dict "matchLabels" (include "rmqtt.selector" . | fromYaml) }}
{{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
{{- $terms = append $terms (dict "weight" 100 "podAffinityTerm" (dict "topologyKey" . "labelSelector" $selector)) }}
{{- end }}
{{- set $affinity "podAntiAffinity" (set $anti "preferredDuringSchedulingIgnoredDuringExecution" $terms) | toJson }}
{{- end }}

{{- /*
Fails if a rolling update would stop a ready pod while another is unready. Under the Parallel policy, the controller replaces
pods from the highest ordinal down, and does not wait for lower ones. A disruption budget does not apply to it.
*/}}
{{- define "rmqtt.checkRollout" -}}
{{- $unready := "" }}
{{- range until (int .replicas) }}
  {{- $name := printf "%s-%d" (include "rmqtt.name" $.root) (add1 .) }}
  {{- $pod := lookup "v1" "Pod" $.root.Release.Namespace $name }}
  {{- $isReady := false }}
  {{- range dig "status" "conditions" list $pod }}
    {{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $isReady = true }}{{ end }}
  {{- end }}
  {{- if not $isReady }}
    {{- $unready = $name }}
  {{- else if $unready }}
    {{- fail (printf "Upgrade refused: pod %s is not ready, so stopping %s could lose the quorum. Wait until it is ready. If it needs this upgrade, add --set updateStrategy=OnDelete, and then delete it." $unready $name) }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* Not empty if the Secret is part of the release, where an earlier chart has put it. Omitting it would make Helm delete it. */}}
{{- define "rmqtt.isSecretInRelease" -}}
{{- if not .Values.existingSecret }}
{{- with lookup "v1" "Secret" .Release.Namespace (include "rmqtt.name" .) }}
{{- if ne (dig "metadata" "annotations" "helm.sh/resource-policy" "" .) "keep" }}true{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
The set of variables whose default is omitted, because Helm 4's server-side apply refuses a name that occurs twice.
A duplicate that an earlier chart has installed stays: Helm 3's patch would delete both entries.
*/}}
{{- define "rmqtt.replacedEnv" -}}
{{- $counts := dict }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "rmqtt.name" .) }}
  {{- range (first .spec.template.spec.containers).env }}
    {{- $_ := set $counts .name (add1 (dig .name 0 $counts)) }}
  {{- end }}
{{- end }}
{{- $replaced := dict }}
{{- range .Values.env }}
  {{- if lt (dig .name 0 $counts) 2 }}{{ $_ := set $replaced .name true }}{{ end }}
{{- end }}
{{- toJson $replaced }}
{{- end }}
