# Gateway replaces the words with a dollar sign.
listen: [{address: "$LISTEN", certificates: $CERTIFICATES}]
admin: none
metrics: "$METRICS"
warmUp: 0s
threads: 1
drainTimeout: 1s
traceSampling: $SAMPLING
# Far above the limit for an image, so that the application can explain that limit.
maxBodySize: 64MiB
clusters:
  web:
    source: registry
    tls: $TLS
    connectTimeout: $STEP
    # After this time, a read is sent to another instance.
    responseTimeout: $READ
    check: {path: /health, interval: 1s, timeout: $STEP, rise: 1, fall: 2}
  edge:
    endpoints: ["$EDGE"]
    tls: $TLS
routes:
  - {path: /metrics, respond: 404}
  - {path: /images/, cluster: edge}
  - {path: /live, timeout: none, cluster: web}
  # A write is not retried, so it gets more time.
  - {method: POST, responseTimeout: $TOTAL, cluster: web}
  - {cluster: web}
