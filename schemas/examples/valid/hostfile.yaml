apiVersion: hearth.dev/v1
kind: HostFile
metadata: { name: journal-size }
spec: { maxMebibytes: 256 }
