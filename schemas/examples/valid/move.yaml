# Hearth creates it when spec.node of the App changes.
apiVersion: hearth.dev/v1
kind: Move
metadata: { name: gitea-3f9a1c, namespace: household }
spec: { app: gitea, instance: 0b6f3c1e-5d0a-4a57-9c44-7e1f2a8d9b30, from: attic, to: cellar }
