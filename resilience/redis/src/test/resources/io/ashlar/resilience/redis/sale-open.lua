-- Opens a sale, unless it is open.
-- KEYS 1: the sale, a hash: "left", and "@<buyer>" for each who has bought.
-- ARGV 1: pieces, 2: milliseconds until it ends.
-- Returns 1 if opened, 0 if it was open.
local opened = redis.call('HSETNX', KEYS[1], 'left', ARGV[1])
if opened == 1 then
  redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return opened
