-- Decides who may buy in a flash sale. Redis runs a script atomically, so no other buyer can come
-- between the count and the reservation, and no lock is needed.
--
-- KEYS[1]  the holders: a sorted set of buyers by the time at which their reservation expires.
--          A buyer with an order never expires.
-- KEYS[2]  exists while the buyers with orders were copied from the database less than 1 s ago
-- ARGV     units, milliseconds of a reservation, buyer, and optionally "buyers" and that copy
--
-- Returns -1 if the caller must supply the copy. Otherwise returns whether the buyer is a holder
-- now, or for an empty buyer the number of free units.
local holders, fresh = KEYS[1], KEYS[2]
local units, hold, buyer = tonumber(ARGV[1]), tonumber(ARGV[2]), ARGV[3]

if ARGV[4] then
  -- Frees the units of cancelled orders, and repairs whatever Redis has lost.
  redis.call('ZREMRANGEBYSCORE', holders, '+inf', '+inf')
  for i = 5, #ARGV do
    redis.call('ZADD', holders, '+inf', ARGV[i])
  end
  redis.call('SET', fresh, 1, 'PX', 1000)
elseif redis.call('EXISTS', fresh) == 0 then
  return -1
end

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('ZREMRANGEBYSCORE', holders, '-inf', now) -- reservations without an order

local free = math.max(0, units - redis.call('ZCARD', holders))
if buyer == '' then
  return free
elseif redis.call('ZSCORE', holders, buyer) then
  return 1
elseif free == 0 then
  return 0
end
redis.call('ZADD', holders, now + hold, buyer)
return 1
