-- KEYS 1: the sale. Returns how many pieces are left, -1 if it is not open.
return tonumber(redis.call('HGET', KEYS[1], 'left') or -1)
