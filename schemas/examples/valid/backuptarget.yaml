# Every night to a USB disk, without the recordings of one app.
apiVersion: hearth.dev/v1
kind: BackupTarget
metadata:
  name: usb
spec:
  disk: { uuid: 3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13 }
  schedule: { at: "03:30" }
  keep: { daily: 7, weekly: 4, monthly: 12 }
  exclude: [app/frigate]
