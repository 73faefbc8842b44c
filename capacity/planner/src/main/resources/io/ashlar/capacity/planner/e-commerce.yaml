model: E-commerce
about: The load of a shop with a million daily users.

inputs:
  daily_users: {value: 1 M users, note: people who visit on a day}
  requests_per_user: {value: 20 requests/user/day, note: pages and calls of one visitor}
  peak_factor: {value: 3, note: busiest minutes over the average}

results:
  load: {formula: daily_users * requests_per_user in requests/s, note: average of a day}
  peak_load: {formula: load * peak_factor, note: what the servers must carry}
