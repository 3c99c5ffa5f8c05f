apiVersion: hearth.dev/v1
kind: HealthIssue
metadata: { name: restart }
spec: { snoozedUntil: "2030-01-08T09:00:00Z" }
