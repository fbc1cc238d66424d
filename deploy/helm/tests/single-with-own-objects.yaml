config:
  auth: {mode: token}
single: {existingClaim: metrics}
serviceAccount: {name: metrics}
