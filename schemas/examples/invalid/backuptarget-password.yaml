apiVersion: hearth.dev/v1
kind: BackupTarget
metadata:
  name: friend
spec:
  rest: { url: "https://anna:secret@backup.example.org" }
  schedule: { at: "3 am" }
  exclude: [frigate]
