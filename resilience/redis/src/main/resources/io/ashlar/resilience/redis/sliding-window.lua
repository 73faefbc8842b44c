-- Counts permits in slices of the window. The current slice and as many before it as a window has stay
-- within the limit together, and so does every window, wherever it begins.
-- KEYS 1: {latest time, offset to the server's time, microseconds of a slice, slice, count...}, packed.
-- ARGV 1: permits, 2: limit, 3: slices of a window, 4: microseconds of a slice.
-- Returns 0 if the permits were taken, otherwise the microseconds to wait.
-- For 0 permits, returns how many are available.
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local permits, limit = tonumber(ARGV[1]), tonumber(ARGV[2])
local slices, length = tonumber(ARGV[3]), tonumber(ARGV[4])
local stored = redis.call('GET', KEYS[1])
local past = stored and cmsgpack.unpack(stored) or {now, 0, length}
-- If the server's time has gone back, after a fail-over, this time continues from where it was.
local offset = math.max(past[2], past[1] - now)
now = now + offset
local current = math.floor(now / length)
local kept, used = {now, offset, length}, 0
for i = 4, #past, 2 do
  local slice = past[i]
  if slice >= current - slices then
    kept[#kept + 1] = slice
    kept[#kept + 1] = past[i + 1]
    used = used + past[i + 1]
  end
end
if permits == 0 then
  return math.max(limit - used, 0)
end
local missing = used + permits - limit
local wait = 0
if missing > 0 then
  local oldest = 2
  while missing > 0 do
    oldest = oldest + 2
    missing = missing - kept[oldest + 1]
  end
  wait = (kept[oldest] + slices + 1) * length - now
elseif #kept > 3 and kept[#kept - 1] == current then
  kept[#kept] = kept[#kept] + permits
else
  kept[#kept + 1] = current
  kept[#kept + 1] = permits
end
if wait == 0 or offset ~= past[2] then
  local millis = math.floor((slices + 1) * length / 1000) + 1
  -- Redis 7.2.0 to 7.2.4 would pass a round number as 1e+8.
  redis.call('SET', KEYS[1], cmsgpack.pack(kept), 'PX', string.format('%.0f', millis))
end
return wait
