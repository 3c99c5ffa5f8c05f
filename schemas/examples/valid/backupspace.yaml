apiVersion: hearth.dev/v1
kind: BackupSpace
metadata: { name: parents }
spec:
  quota: 500G
  address: hearth-remote.home.example.org
