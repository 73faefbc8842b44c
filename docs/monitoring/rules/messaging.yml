# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-messaging
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:messaging_dead_letters:bad
        expr: max by (job, name) (ashlar_messaging_inbox_dead_messages) > bool 0
      - alert: MessagingDeadLetters
        expr: 5 * sum_over_time(ashlar:messaging_dead_letters:bad[1h]) >= 20 and max_over_time(ashlar:messaging_dead_letters:bad[1m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "The inbox {{ $labels.name }} has dead letters"
          runbook_url: docs/monitoring/runbooks.md#messagingdeadletters

      - record: ashlar:tasks_dead:bad
        expr: max by (job, name) (ashlar_messaging_tasks_dead) > bool 0
      - alert: TasksDead
        expr: 5 * sum_over_time(ashlar:tasks_dead:bad[1h]) >= 20 and max_over_time(ashlar:tasks_dead:bad[1m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "The queue {{ $labels.name }} has dead tasks"
          runbook_url: docs/monitoring/runbooks.md#tasksdead

      - record: ashlar:inbox_stopped:bad
        expr: max by (job, name) (ashlar_messaging_inbox_stopped) > bool 0
      - alert: InboxStopped
        expr: 5 * sum_over_time(ashlar:inbox_stopped:bad[1h]) >= 20 and max_over_time(ashlar:inbox_stopped:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The inbox {{ $labels.name }} has stopped a partition"
          runbook_url: docs/monitoring/runbooks.md#inboxstopped

      - record: ashlar:outbox_late:bad
        expr: max by (job, name) (ashlar_messaging_outbox_age_seconds) > bool 60
      - alert: OutboxLate
        expr: 5 * sum_over_time(ashlar:outbox_late:bad[1h]) >= 20 and max_over_time(ashlar:outbox_late:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The outbox of {{ $labels.job }} is more than a minute behind"
          runbook_url: docs/monitoring/runbooks.md#outboxlate

      - record: ashlar:inbox_late:bad
        expr: max by (job, name) (ashlar_messaging_inbox_age_seconds) > bool 60
      - alert: InboxLate
        expr: 5 * sum_over_time(ashlar:inbox_late:bad[1h]) >= 20 and max_over_time(ashlar:inbox_late:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The inbox {{ $labels.name }} is more than a minute behind"
          runbook_url: docs/monitoring/runbooks.md#inboxlate

      - record: ashlar:tasks_late:bad
        expr: max by (job, name) (ashlar_messaging_tasks_age_seconds) > bool 60
      - alert: TasksLate
        expr: 5 * sum_over_time(ashlar:tasks_late:bad[1h]) >= 20 and max_over_time(ashlar:tasks_late:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The queue {{ $labels.name }} is more than a minute behind"
          runbook_url: docs/monitoring/runbooks.md#taskslate
