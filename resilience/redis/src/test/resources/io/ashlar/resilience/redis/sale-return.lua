-- Takes back what a buyer has bought.
-- KEYS 1: the sale. ARGV 1: the buyer.
-- Returns 1 if taken back, 0 if the buyer had nothing.
local returned = redis.call('HDEL', KEYS[1], '@' .. ARGV[1])
if returned == 1 then
  redis.call('HINCRBY', KEYS[1], 'left', 1)
end
return returned
