-- All operations of one task queue. KEYS[1] is the prefix of its keys, ARGV[1] the operation.
-- Every reply is a flat list of strings. Redis's clock is the only clock.
-- docs/formats/messages.md explains the keys.

local prefix = KEYS[1]
local ready, delayed = prefix .. ':ready', prefix .. ':delayed'
local running, dead = prefix .. ':running', prefix .. ':dead'
local state, schedules = prefix .. ':state', prefix .. ':schedules'

local CHUNK = 500 -- bounds the time for which one call blocks Redis
local MAX_CLAIMED_BYTES = 4 * 1024 * 1024

local time = redis.call('TIME')
local micros = time[1] * 1000000 + time[2]
local now = math.floor(micros / 1000)

local cursor = 1
local function argument()
  cursor = cursor + 1
  return ARGV[cursor]
end

-- Redis 7.2.0 to 7.2.4 would turn a round number into 1.7901e+12, which entries may still contain.
local function digits(number) return string.format('%.0f', number) end

local reply = {}
local function emit(...)
  for _, value in ipairs({...}) do
    reply[#reply + 1] = type(value) == 'number' and digits(value) or value or ''
  end
end

local function task(id) return prefix .. ':task:' .. id end
local function done(id) return prefix .. ':done:' .. id end

-- Tasks start in the order in which they became ready.
local function enqueue(id)
  redis.call('ZADD', ready, redis.call('HINCRBY', state, 'arrivals', 1), id)
end

local function schedule(id, due)
  if due <= now then enqueue(id) else redis.call('ZADD', delayed, due, id) end
end

local function bury(id, failure)
  redis.call('HSET', task(id), 'failure', failure)
  redis.call('ZADD', dead, now, id)
end

local function submit()
  local id, payload, keep = argument(), argument(), argument()
  local at, delay, headers = tonumber(argument()), tonumber(argument()), argument()
  if redis.call('EXISTS', task(id), done(id)) > 0 then return 0 end
  local due = (at or now) + delay
  redis.call('HSET', task(id), 'payload', payload, 'keep', keep, 'due', digits(due), 'attempts', 0, 'headers', headers)
  schedule(id, due)
  return 1
end

-- Applies what a worker reports, unless its token is no longer the task's: the fence.
local function settle(lease)
  local id, token, action, delay, failure = argument(), argument(), argument(), argument(), argument()
  local fields = redis.call('HMGET', task(id), 'token', 'keep')
  if fields[1] ~= token then
    emit('fenced', id, token)
  elseif action == 'RENEW' then
    redis.call('ZADD', running, now + lease, id)
  elseif action == 'DONE' then
    redis.call('ZREM', running, id)
    redis.call('DEL', task(id))
    redis.call('SET', done(id), 1, 'PX', fields[2])
  else
    redis.call('ZREM', running, id)
    redis.call('HDEL', task(id), 'token')
    if action == 'RELEASE' then
      redis.call('HINCRBY', task(id), 'attempts', -1)
      enqueue(id)
    elseif action == 'RETRY' then
      schedule(id, now + delay)
    else
      bury(id, failure)
    end
  end
end

local function expire_leases(max_attempts)
  for _, id in ipairs(redis.call('ZRANGEBYSCORE', running, '-inf', now, 'LIMIT', 0, CHUNK)) do
    redis.call('ZREM', running, id)
    redis.call('HDEL', task(id), 'token')
    if (tonumber(redis.call('HGET', task(id), 'attempts')) or 0) < max_attempts then
      enqueue(id)
    else
      bury(id, 'the lease expired: the worker died, was suspended or lost its connection')
      local fields = redis.call('HMGET', task(id), 'payload', 'attempts', 'failure', 'headers')
      emit('dead', id, fields[4], fields[1], fields[2], fields[3], now)
    end
  end
end

local function promote_due()
  for _, id in ipairs(redis.call('ZRANGEBYSCORE', delayed, '-inf', now, 'LIMIT', 0, CHUNK)) do
    redis.call('ZREM', delayed, id)
    enqueue(id)
  end
end

local function claim(count, lease)
  -- Tokens follow the clock, so they also grow after Redis has lost its counter.
  local token = math.max(tonumber(redis.call('HGET', state, 'token')) or 0, micros)
  local bytes = 0
  for _, id in ipairs(redis.call('ZRANGE', ready, 0, count - 1)) do
    redis.call('ZREM', ready, id)
    local fields = redis.call('HMGET', task(id), 'payload', 'attempts', 'due', 'headers')
    if fields[1] then
      token = token + 1
      redis.call('HSET', task(id), 'token', digits(token), 'attempts', fields[2] + 1)
      redis.call('ZADD', running, now + lease, id)
      emit('claimed', id, token, fields[1], fields[2] + 1, tonumber(fields[3]), fields[4])
      bytes = bytes + #fields[1] + 1
      if bytes > MAX_CLAIMED_BYTES then break end
    else
      emit('evicted', id)
    end
  end
  if bytes > 0 then redis.call('HSET', state, 'token', digits(token)) end
end

local function revive(id)
  if redis.call('ZREM', dead, id) == 0 then return 0 end
  redis.call('HSET', task(id), 'attempts', 0)
  enqueue(id)
  return 1
end

local operations = {}

function operations.submit()
  while cursor < #ARGV do emit(submit()) end
end

-- Everything that one instance has to say and to ask, in one round trip and one fsync.
function operations.exchange()
  local lease, max_attempts, wanted = tonumber(argument()), tonumber(argument()), tonumber(argument())
  -- A full Redis rejects a script unless its first write is one that frees memory. Workers must
  -- continue, because finishing tasks is what frees it.
  redis.call('DEL', prefix .. ':unused')
  while cursor < #ARGV do settle(lease) end
  if wanted > 0 then
    expire_leases(max_attempts)
    promote_due()
    claim(wanted, lease)
  end
end

-- Claims a schedule for the caller's expression, which was registered at a time in microseconds.
-- The newest registration wins, until no instance has renewed it for a while. Returns the time,
-- up to when the schedule has been enqueued, the time of the registration, and the valid expression.
function operations.watermark()
  local name, cron, initial = argument(), argument(), tonumber(argument())
  local registered, expiry = tonumber(argument()) or micros, tonumber(argument())
  local fields = redis.call('HMGET', schedules, name, name .. ' cron', name .. ' registered', name .. ' seen')
  local mark, valid = tonumber(fields[1]) or initial or now, fields[2] or cron
  local newest, seen = tonumber(fields[3]) or 0, tonumber(fields[4]) or now
  -- With the old watermark, a changed expression would fire for a time before the change.
  if valid ~= cron and registered > newest then
    valid, mark = cron, math.max(mark, math.floor(registered / 1000))
  elseif valid ~= cron and now - seen > expiry then
    valid, mark, newest = cron, math.max(mark, seen), 0
  end
  if valid == cron then
    redis.call('HSET', schedules, name, digits(mark), name .. ' cron', cron,
      name .. ' registered', digits(math.max(newest, registered)), name .. ' seen', digits(now))
  end
  emit(now, mark, registered, valid)
end

-- Enqueues one cron time, unless another instance was faster or has changed the expression.
function operations.fire()
  local name, cron, expected, fired = argument(), argument(), argument(), argument()
  local fields = redis.call('HMGET', schedules, name, name .. ' cron', name .. ' task')
  local may_overlap, previous = argument() == 'true', fields[3]
  if previous and not may_overlap and redis.call('EXISTS', task(previous)) == 1
      and not redis.call('ZSCORE', dead, previous) then
    return emit('busy')
  end
  if fields[1] == expected and fields[2] == cron then
    local id = ARGV[cursor + 1]
    submit()
    redis.call('HSET', schedules, name, fired, name .. ' task', id)
  end
end

function operations.state()
  local id = argument()
  for name, set in pairs({READY = ready, DELAYED = delayed, RUNNING = running, DEAD = dead}) do
    if redis.call('ZSCORE', set, id) then return emit(name) end
  end
  emit(redis.call('EXISTS', done(id)) == 1 and 'DONE' or 'UNKNOWN')
end

function operations.discard()
  local id = argument()
  local removed = redis.call('ZREM', ready, id) + redis.call('ZREM', delayed, id) + redis.call('ZREM', dead, id)
  if removed > 0 then redis.call('DEL', task(id)) end
  emit(removed)
end

function operations.retry()
  emit(revive(argument()))
end

-- Revives some of the tasks that died up to a time.
function operations.retry_all()
  local up_to, count = tonumber(argument()) or now, 0
  for _, id in ipairs(redis.call('ZRANGEBYSCORE', dead, '-inf', up_to, 'LIMIT', 0, CHUNK)) do
    count = count + revive(id)
  end
  emit(count, up_to)
end

function operations.dead()
  local entries = redis.call('ZRANGE', dead, 0, argument() - 1, 'WITHSCORES')
  for i = 1, #entries, 2 do
    local fields = redis.call('HMGET', task(entries[i]), 'payload', 'attempts', 'failure', 'headers')
    emit(entries[i], fields[4], fields[1], fields[2] or 0, fields[3], tonumber(entries[i + 1]))
  end
end

function operations.backlog()
  local overdue = redis.call('ZCOUNT', delayed, '-inf', now)
  local oldest = now
  local function consider(id)
    oldest = math.min(oldest, id and tonumber(redis.call('HGET', task(id), 'due')) or now)
  end
  consider(redis.call('ZRANGE', ready, 0, 0)[1])
  consider(redis.call('ZRANGEBYSCORE', delayed, '-inf', now, 'LIMIT', 0, 1)[1])
  emit(redis.call('ZCARD', ready) + overdue, redis.call('ZCARD', delayed) - overdue,
    redis.call('ZCARD', running), redis.call('ZCARD', dead), now - oldest)
end

-- Returns the settings that can lose tasks. A hosted Redis may forbid INFO.
function operations.risks()
  local function setting(section, name)
    local info = redis.pcall('INFO', section)
    return type(info) == 'string' and string.match(info, name .. ':(%S+)')
  end
  if setting('persistence', 'aof_enabled') == '0' then
    emit('appendonly is off, so a restart of Redis loses tasks')
  end
  local policy = setting('memory', 'maxmemory_policy')
  if policy and policy ~= 'noeviction' then
    emit('maxmemory-policy is ' .. policy .. ', so Redis may evict tasks or their ids; set noeviction')
  end
end

operations[ARGV[1]]()
return reply
