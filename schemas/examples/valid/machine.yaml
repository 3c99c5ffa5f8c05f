apiVersion: hearth.dev/v1
kind: Machine
metadata: { name: main }
spec:
  hostName: attic
  timeZone: Europe/Berlin
