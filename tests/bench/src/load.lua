-- Requests for wrk: wrk -s load.lua URL -- KIND ROWS SIZE CONNECTIONS. At the end it prints one line of JSON.

local rows, size = 0, 0
local threads = {}

-- Headers that are passed to wrk.format replace those of the command line, which carry the credentials.
local function post(path, body)
  local headers = { ['content-type'] = 'application/json', authorization = wrk.headers.authorization }
  return wrk.format('POST', path, headers, body)
end
local function any_row() return math.random(0, rows - 1) end

local kinds = {}

-- A row as paths have it. A store has 10,000 items; more rows are in further stores.
local function path_of(row)
  local further = math.floor(row / 10000)
  return (further == 0 and 'BENCH' or 'BENCH-' .. further) .. '/items/ITEM-' .. row % 10000
end

-- Makes requests that differ in the row alone: put together from two halves, whatever the number of rows.
local function of_any_row(template)
  local first, last = template:match('^(.-)@(.*)$')
  request = function() return first .. path_of(any_row()) .. last end
end

function kinds.reserve()
  of_any_row(post('/inventory/@/reserve', '{"qty":1,"ttlSeconds":3600}'))
end

local function read(query)
  of_any_row(wrk.format('GET', '/inventory/@' .. query))
end

kinds['local'] = function() read('?consistency=local') end
kinds.linearizable = function() read('') end

function kinds.batch()
  local bodies = {}
  for number = 1, 8 do
    local commands = {}
    for place = 1, size do
      local line = '{"storeId":"BENCH","itemId":"ITEM-' .. any_row() .. '","qty":1}'
      commands[place] = '{"op":"reserve","lines":[' .. line .. '],"ttlSeconds":3600}'
    end
    bodies[number] = post('/batch', '{"commands":[' .. table.concat(commands, ',') .. ']}')
  end
  request = function() return bodies[math.random(1, #bodies)] end
end

local ffi = require('ffi')
ffi.cdef('typedef struct { long seconds, nanos; } bench_time; int clock_gettime(int clock, bench_time *time);')
local CLOCK_MONOTONIC = 1
local function now_micros()
  local time = ffi.new('bench_time')
  ffi.C.clock_gettime(CLOCK_MONOTONIC, time)
  return tonumber(time.seconds) * 1e6 + tonumber(time.nanos) / 1e3
end

-- Records the time spent connecting, which is left out of the rate. wrk does not report when its TLS handshakes
-- are over, so this takes the moment at which it has sent as many requests as it has connections. It calls `request` once before it
-- starts, to validate the script.
local function time_connecting(connections)
  local next_request, began, sent = request, nil, -1
  request = function()
    began, sent = began or now_micros(), sent + 1
    if sent == connections then connecting_micros, request = now_micros() - began, next_request end
    return next_request()
  end
end

function setup(thread) threads[#threads + 1] = thread end

function init(args)
  math.randomseed(os.time())
  rows, size = tonumber(args[2]), tonumber(args[3])
  kinds[args[1]]()
  time_connecting(tonumber(args[4]))
end

function done(summary, latency)
  local errors, ok = summary.errors, summary.requests - summary.errors.status
  local seconds = (summary.duration - (threads[1]:get('connecting_micros') or 0)) / 1e6
  local function ms(quantile) return latency:percentile(quantile) / 1000 end
  io.write(string.format(
    '\n{"ok":%d,"refused":%d,"broken":%d,"late":%d,"seconds":%f,"bytes":%d,"p50Ms":%f,"p99Ms":%f}\n',
    ok, errors.status, errors.connect + errors.read + errors.write, errors.timeout, seconds,
    summary.bytes, ms(50), ms(99)))
end
