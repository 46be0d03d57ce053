-- The work of `claim` in schema.sql. Scripts run one at a time and hold no lock during an fsync, so a counter is enough.
-- KEYS: the row, its owners' counters, the hold, the stream of movements. ARGV: the owner.
local row = redis.call('HMGET', KEYS[1], 'available', 'reserved', 'version', 'starts_at', 'per_owner')
local now = redis.call('TIME')[1]
if now - row[4] < 0 then return 'NOT_STARTED' end
local available, reserved = row[1] - 1, row[2] + 1
if available < 0 then return 'SOLD_OUT' end
local used = redis.call('HGET', KEYS[2], ARGV[1]) or 0
if used - row[5] >= 0 then return 'OWNER_LIMIT' end
redis.call('HSET', KEYS[2], ARGV[1], used + 1)
redis.call('HSET', KEYS[1], 'available', available, 'reserved', reserved, 'version', row[3] + 1)
redis.call('HSET', KEYS[3], 'row', KEYS[1], 'qty', 1, 'owner', ARGV[1], 'status', 0, 'expires_at', now + 3600)
redis.call('XADD', KEYS[4], '*', 'row', KEYS[1], 'qty', 1, 'available', available, 'reserved', reserved)
return KEYS[3]
