-- Sells one piece to a buyer who has none.
-- KEYS 1: the sale. ARGV 1: the buyer.
-- Returns the ordinal of a Purchase.
local sale, buyer = KEYS[1], '@' .. ARGV[1]
local left = redis.call('HGET', sale, 'left')
if not left then
  return 3
elseif redis.call('HEXISTS', sale, buyer) == 1 then
  return 1
elseif tonumber(left) <= 0 then
  return 2
end
redis.call('HINCRBY', sale, 'left', -1)
redis.call('HSET', sale, buyer, 1)
return 0
