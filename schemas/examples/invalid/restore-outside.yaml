apiVersion: hearth.dev/v1
kind: Restore
metadata:
  name: outside
spec:
  target: usb
  item: folder/photos
  paths: [../documents]
  as: copy
