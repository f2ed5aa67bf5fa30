#!/bin/bash
# On a control plane: create the objects on standard input, with a certificate for their webhook, and wait for their pods.
# Usage: apply.sh NODE < objects.yaml, where NODE has the directory /var/lib/ledger
set -euo pipefail
export KUBECONFIG=/etc/kubernetes/admin.conf
tls=$(mktemp -d)
trap 'rm -r "$tls"' EXIT

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=guard -addext subjectAltName=DNS:guard.guard.svc \
    -keyout "$tls/key" -out "$tls/certificate"
sed -f <(printf 's|@%s@|%s|\n' NODE "$1" CERTIFICATE "$(base64 -w0 "$tls/certificate")" KEY "$(base64 -w0 "$tls/key")") | kubectl apply --filename=-
kubectl rollout status --timeout=180s --namespace=guard deployment/guard
kubectl rollout status --timeout=180s statefulset/ledger
