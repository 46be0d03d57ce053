-- The work of `place` in schema.sql. A script cannot roll back, so it checks every line before it writes.
-- KEYS: the order, the stream of movements, the rows. ARGV: the owner, the quantities.
local lines = table.concat(KEYS, ' ', 3) .. '=' .. table.concat(ARGV, ' ', 2)
local placed = redis.call('HGET', KEYS[1], 'lines')
if placed then return placed == lines and 'PLACED' or 'order_exists' end
local rows = {}
for i = 3, #KEYS do
  rows[i] = redis.call('HMGET', KEYS[i], 'available', 'reserved', 'version')
  if rows[i][1] - ARGV[i - 1] < 0 then return 'insufficient_stock' end
end
for i = 3, #KEYS do
  local qty = ARGV[i - 1]
  local available, reserved = rows[i][1] - qty, rows[i][2] + qty
  redis.call('HSET', KEYS[i], 'available', available, 'reserved', reserved, 'version', rows[i][3] + 1)
  redis.call('XADD', KEYS[2], '*', 'row', KEYS[i], 'qty', qty, 'available', available, 'reserved', reserved)
end
redis.call('HSET', KEYS[1], 'lines', lines, 'owner', ARGV[1], 'is_paid', 0, 'expires_at', redis.call('TIME')[1] + 3600)
return 'PLACED'
