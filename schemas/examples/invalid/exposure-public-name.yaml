apiVersion: hearth.dev/v1
kind: Exposure
metadata: { name: photos, namespace: household }
spec:
  host: photos.example.org
  openPaths: ["/a/../b"]
