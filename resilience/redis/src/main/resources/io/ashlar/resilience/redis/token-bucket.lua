-- Takes permits from a token bucket that is stored as one time: the end of its debt (GCRA, ITU-T I.371).
-- A Lua number is a double, exact up to 2^53. So times are microseconds, and fractions of them are
-- whole numbers of parts.
-- KEYS 1: "<microseconds>:<parts>". No key, no debt.
-- ARGV 1: permits, 2: parts that a permit costs, 3: parts of a microsecond, 4: the most parts of debt.
-- Returns 0 if the permits were taken, otherwise the microseconds to wait.
-- For 0 permits, returns how many are available.
local time = redis.call('TIME')
local now = time[1] * 1000000 + time[2]
local parts, most = tonumber(ARGV[3]), tonumber(ARGV[4])

local function store(debt)
  local micros = math.floor(debt / parts)
  local value = string.format('%.0f:%.0f', now + micros, debt - micros * parts)
  -- Redis 7.2.0 to 7.2.4 would pass a round number as 1e+8.
  redis.call('SET', KEYS[1], value, 'PX', string.format('%.0f', math.floor(micros / 1000) + 1))
end

local debt = 0
local stored = redis.call('GET', KEYS[1])
if stored then
  local micros, rest = string.match(stored, '^(%d+):(%d+)$')
  debt = math.max((micros - now) * parts + rest, 0)
  -- More debt than this limit allows: the server's time has gone back.
  if debt > most then
    debt = most
    store(debt)
  end
end
if ARGV[1] == '0' then
  return math.floor((most - debt) / ARGV[2])
end
debt = debt + ARGV[1] * ARGV[2]
if debt > most then
  return math.ceil((debt - most) / parts)
end
store(debt)
return 0
