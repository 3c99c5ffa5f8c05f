apiVersion: hearth.dev/v1
kind: MediaServer
metadata: { name: home }
spec:
  folders: [media/movies, photos]
