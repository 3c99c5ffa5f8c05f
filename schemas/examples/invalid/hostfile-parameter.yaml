apiVersion: hearth.dev/v1
kind: HostFile
metadata: { name: laptop-lid }
spec: { maxMebibytes: 256 }
