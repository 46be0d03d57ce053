-- The work of `pay` in schema.sql. A payment is a field of its order.
-- KEYS: the order, the stream of movements. ARGV: the payment's id, its amount, its currency.
local order = redis.call('HMGET', KEYS[1], 'lines', 'is_paid', 'expires_at', ARGV[1])
if order[4] then return order[4]:match('%S+') end
local status = order[2] == '0' and order[3] - redis.call('TIME')[1] > 0 and 'ACCEPTED' or 'REFUND_DUE'
local payment = status .. ' ' .. ARGV[2] .. ' ' .. ARGV[3]
if status == 'REFUND_DUE' then
  redis.call('HSET', KEYS[1], ARGV[1], payment)
  return status
end
local keys, quantities = order[1]:match('(.*)=(.*)')
local next_qty = quantities:gmatch('%S+')
for key in keys:gmatch('%S+') do
  local qty, row = next_qty(), redis.call('HMGET', key, 'available', 'reserved', 'sold', 'version')
  local reserved = row[2] - qty
  redis.call('HSET', key, 'reserved', reserved, 'sold', row[3] + qty, 'version', row[4] + 1)
  redis.call('XADD', KEYS[2], '*', 'row', key, 'qty', qty, 'available', row[1], 'reserved', reserved)
end
redis.call('HSET', KEYS[1], 'is_paid', 1, ARGV[1], payment)
return status
