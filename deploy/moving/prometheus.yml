# Sends all samples to Cortex and to Engram. Copy this section into the configuration of your Prometheus, and change
# URLs and tenant. docs/guides/moving-from-cortex.md says more.
remote_write:
  - name: cortex
    url: https://cortex.example/api/v1/push
    headers:
      X-Scope-OrgID: team-a
  - name: engram
    url: https://engram.example/api/v1/push
    headers:
      X-Scope-OrgID: team-a
    queue_config:
      # Otherwise samples above a rate limit (status 429) are dropped instead of sent again.
      retry_on_http_429: true
