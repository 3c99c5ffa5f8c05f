apiVersion: hearth.dev/v1
kind: Restore
metadata:
  name: beach
spec:
  target: usb
  item: folder/photos
  paths: [2026/beach.jpg]
