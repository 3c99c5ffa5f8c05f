# The database of an app as it was before an update. The App creates it; `hearth rollback` restores it.
apiVersion: hearth.dev/v1
kind: Snapshot
metadata: { name: photos-1-before, namespace: household }
spec:
  app: photos
  instance: 0b6f3c1e-5a52-4c0e-9d55-7f1c2a9e8b34
  reason: BeforeUpdate
  revision: photos-4f9a1c2e
  paths: [pgdata]
