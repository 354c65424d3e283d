# For /etc/prometheus. Replace the webhook with your own receiver: e-mail, a chat or a pager.
route:
  receiver: operators
  group_by: [alertname]
  group_wait: 2s
  group_interval: 30s

receivers:
  - name: operators
    webhook_configs:
      - url: http://127.0.0.1:5001/alerts
