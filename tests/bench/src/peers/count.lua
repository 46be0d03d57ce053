-- Returns the reserved units, sold units, holds, paid orders, movements and owners.
local reserved, sold, paid, owners = 0, 0, 0, 0
for _, key in ipairs(redis.call('KEYS', 'stock:*')) do
  local row = redis.call('HMGET', key, 'reserved', 'sold')
  reserved, sold = reserved + row[1], sold + row[2]
end
for _, key in ipairs(redis.call('KEYS', 'order:*')) do paid = paid + redis.call('HEXISTS', key, 'pi_' .. key:sub(7)) end
for _, key in ipairs(redis.call('KEYS', 'owners:*')) do owners = owners + redis.call('HLEN', key) end
return {reserved, sold, #redis.call('KEYS', 'hold:*'), paid, redis.call('XLEN', 'movements'), owners}
