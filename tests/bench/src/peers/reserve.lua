-- The work of `reserve` in schema.sql: check and update the row, then record the hold and the movement.
-- KEYS: the row, the hold, the stream of movements. ARGV: the quantity.
local qty = tonumber(ARGV[1])
local row = redis.call('HMGET', KEYS[1], 'available', 'reserved', 'version')
local available, reserved = row[1] - qty, row[2] + qty
if available < 0 then return redis.error_reply('insufficient_stock') end
redis.call('HSET', KEYS[1], 'available', available, 'reserved', reserved, 'version', row[3] + 1)
redis.call('HSET', KEYS[2], 'row', KEYS[1], 'qty', qty, 'status', 0, 'expires_at', redis.call('TIME')[1] + 3600)
-- The entry's ID is the movement's sequence and time.
redis.call('XADD', KEYS[3], '*', 'row', KEYS[1], 'qty', qty, 'available', available, 'reserved', reserved)
return KEYS[2]
