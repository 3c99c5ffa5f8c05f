apiVersion: hearth.dev/v1
kind: RemoteDevice
metadata: { name: phone, namespace: household }
spec:
  displayName: "Two\nlines"
  publicKey: hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmp=
