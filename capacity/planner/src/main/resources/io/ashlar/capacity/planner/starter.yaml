# A capacity model. `run FILE` computes it, and `explain FILE RESULT` explains a result.
model: My service
about: Change the inputs to yours.

inputs:
  daily_users: {value: 1 M users, growth: 20 %/year, note: people who use it on a day}
  requests_per_user: 20 requests/user/day
  peak_factor: {value: 3, note: busiest minutes over the average}
  requests_per_server: {value: 100 requests/s/server, note: with good response times}
  record_size: 1 kB to 4 kB # a range is a 90 % interval
  writes_share: {value: 10 %, note: requests that store a record}
  target_utilization: 70 %
  kept: 2 years
  copies: 3

results:
  Load: # a heading
    load: {formula: daily_users * requests_per_user in requests/s, note: average of a day}
    peak_load: load * peak_factor
  Machines:
    app_servers: servers(peak_load, requests_per_server, target_utilization)
  Storage:
    storage: load * writes_share * record_size * kept * copies

summary: [peak_load, app_servers, storage]
