apiVersion: hearth.dev/v1
kind: HostPackage
metadata: { name: smartmontools }
spec: { minVersion: "7.3" }
