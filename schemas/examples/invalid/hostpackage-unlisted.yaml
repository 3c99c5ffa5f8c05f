apiVersion: hearth.dev/v1
kind: HostPackage
metadata: { name: openssh-server }
spec: { driftPolicy: Enforce }
