apiVersion: hearth.dev/v1
kind: HostUnit
metadata: { name: fstrim.timer }
spec: { enabled: true }
