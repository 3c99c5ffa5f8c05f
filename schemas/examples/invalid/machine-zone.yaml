apiVersion: hearth.dev/v1
kind: Machine
metadata: { name: main }
spec:
  timeZone: ../../etc/passwd
