/**
 * The *prelude* is Lua code that makes the commands of a real Redis use virtual time and the run's
 * seed. It is put before each script, where it replaces `redis` (in Valkey also `server`) by a
 * wrapper that translates commands. For example, `EXPIRE key 5` becomes a `PEXPIREAT` that is
 * computed from the virtual time.
 *
 * A client's plain command that needs translation is run as a script too, so one implementation
 * serves both. The Lua code is joined into one line, so it cannot contain comments.
 */
import { words } from "../../modules/stand-ins.ts";
import { MAX_WORD, REFUSED_COMMANDS, VOLATILE_COMMANDS } from "./limits.ts";

/**
 * The milliseconds (a century) that are added to a key's virtual expiry time when it is stored in
 * Redis, so that the key never expires by the server's real clock.
 */
export const EXPIRY_SHIFT = 100 * 365 * 86_400_000;
/**
 * The channel on which scripts report to the driver, for example that they set an expiry time. It
 * is a shard channel, so that no client's PSUBSCRIBE matches it.
 */
export const NOTES_CHANNEL = "strategos:notes";

/**
 * The Lua helpers for *translations*: functions that rewrite a Redis command to use virtual time
 * and the run's seed. `now` is the virtual time in ms, and `define` registers a translation. `call`
 * runs a real command and returns its errors, as `redis.pcall` does. Translations pass invalid
 * arguments on unchanged, so that the server reports them.
 */
const BASICS = `
  local salt = table.remove(ARGV)
  local seed = tonumber(table.remove(ARGV))
  local micros = tonumber(table.remove(ARGV))
  local now, call, protocol, commands = math.floor(micros / 1000), real.pcall, 2, {}
  math.randomseed(seed)
  local function note(kind, value) call('spublish', '${NOTES_CHANNEL}', kind .. ' ' .. value) end
  local function failed(reply) return type(reply) == 'table' and reply.err end
  local function word(value) return string.lower(tostring(value)) end
  local function integer(value)
    if type(value) == 'number' then return value % 1 == 0 and value end
    return type(value) == 'string' and (value == '0' or value:find('^%-?[1-9]%d*$')) and tonumber(value)
  end
  local function option(args, from, name)
    for at = from, #args do if word(args[at]) == name then return at end end
  end
  local function define(names, handler)
    for name in names:gmatch('%S+') do commands[name] = handler end
  end`;

/**
 * Lua code that makes TIME, and commands such as EXPIRE and TTL, use virtual time.
 * The Lua function `deadline` computes the expiry time to store in Redis. It adds a century
 * (`EXPIRY_SHIFT`), so that the real clock never expires the key. If the virtual expiry time has
 * passed, it returns 1, so that Redis drops the key at once. A time too large for Lua's exact
 * integers reaches Redis unchanged.
 */
const EXPIRY = `
  local function deadline(unit, value)
    local count = integer(value)
    local at = count and count * (unit:find('^p') and 1 or 1000) + (unit:find('at$') and 0 or now)
    if not at or math.abs(at) > 2 ^ 52 then return end
    return at > now and at + ${EXPIRY_SHIFT} or 1
  end
  local function expiring(at, args)
    local reply = call(unpack(args))
    if at > 1 and call('pexpiretime', args[2]) == at then note('expiry', at - ${EXPIRY_SHIFT}) end
    return reply
  end
  define('expire pexpire expireat pexpireat', function(args, name)
    local at = deadline(name, args[3])
    if not at then return call(unpack(args)) end
    return expiring(at, { 'pexpireat', args[2], at, unpack(args, 4) })
  end)
  define('setex psetex', function(args, name)
    local at = #args == 4 and deadline(name == 'setex' and 'ex' or 'px', args[3])
    if not at or at == 1 then return call(unpack(args)) end
    return expiring(at, { 'set', args[2], args[4], 'pxat', at })
  end)
  define('set getex', function(args, name)
    local unit, at
    local original = { unpack(args) }
    for index = name == 'set' and 4 or 3, #args - 1 do
      local token = word(original[index])
      if token == 'ex' or token == 'px' or token == 'exat' or token == 'pxat' then
        at = (integer(original[index + 1]) or 0) > 0 and deadline(token, original[index + 1])
        if not at or (unit or token) ~= token then return call(unpack(original)) end
        unit, args[index], args[index + 1] = token, 'pxat', at
      end
    end
    local reply = expiring(at or 1, args)
    if at == 1 then call('exists', args[2]) end
    return reply
  end)
  define('restore', function(args)
    local at = (integer(args[3]) or 0) > 0 and deadline(option(args, 5, 'absttl') and 'pxat' or 'px', args[3])
    if at then args[3], args[#args + 1] = at, 'absttl' end
    return expiring(at or 1, args)
  end)
  define('ttl pttl expiretime pexpiretime', function(args, name)
    if #args ~= 2 then return call(unpack(args)) end
    local at = call('pexpiretime', args[2])
    if failed(at) or at < 0 then return at end
    local ms = at - ${EXPIRY_SHIFT} - (name:find('ttl') and now or 0)
    return name:find('^p') and ms or math.floor((ms + 500) / 1000)
  end)
  define('time', function(args)
    if #args > 1 then return call(unpack(args)) end
    return { tostring(math.floor(micros / 1e6)), tostring(micros % 1e6) }
  end)`;

/**
 * Lua code that makes Redis's stream commands use virtual time. Their entry ids and idle times
 * would otherwise come from the server's real clock.
 *
 * - The delivery time of a pending (unacknowledged) entry is stored as the virtual time minus
 *   `EARLY` (32 years), since XCLAIM accepts no time in the real future.
 * - The server thus reports such entries as idle for years. An entry that is idle for less than a
 *   day was read in this step and still has a real delivery time, which `stampRead` converts.
 * - The server reveals only idle times. `idleTime` recovers the stored delivery time from the real
 *   clock, and retries if that clock advanced during the query.
 * - During XAUTOCLAIM, entries that have not been idle long enough in virtual time get the current
 *   real time as their delivery time, so that the server skips them.
 */
const STREAMS = `
  local EARLY, DAY = 1e12, 864e5
  local function realNow()
    local time = call('time')
    return time[1] * 1000 + math.floor(time[2] / 1000)
  end
  local function idleTime(key, group, id)
    while true do
      local before = realNow()
      local entry = call('xpending', key, group, id, id, 1)[1]
      if not entry then return end
      if entry[3] < DAY then return 0 end
      if realNow() == before then return math.max(0, now - (before - entry[3] + EARLY)) end
    end
  end
  local function exists(key, id) return call('xrange', key, id, id)[1] end
  local function stamp(key, group, entry, time)
    if exists(key, entry[1]) then call('xclaim', key, group, entry[2], 0, entry[1], 'time', time, 'justid') end
  end
  local function stampRead(key, group)
    for _, entry in ipairs(call('xpending', key, group, '-', '+', 1e9)) do
      if entry[3] < DAY then stamp(key, group, entry, now - EARLY) end
    end
  end
  define('xadd', function(args)
    local at = 3
    while true do
      local token = word(args[at])
      if token == 'nomkstream' or token == 'keepref' or token == 'delref' or token == 'acked' then at = at + 1
      elseif token ~= 'maxlen' and token ~= 'minid' and token ~= 'limit' then break
      else at = at + ((args[at + 1] == '~' or args[at + 1] == '=') and 3 or 2) end
    end
    if args[at] ~= '*' then return call(unpack(args)) end
    args[at] = now .. '-*'
    local reply = call(unpack(args))
    if not (failed(reply) and reply.err:find('equal or smaller')) then return reply end
    local info = call('xinfo', 'stream', args[2])
    args[at] = info[option(info, 1, 'last-generated-id') + 1]:gsub('%d+$', '*')
    return call(unpack(args))
  end)
  define('xreadgroup', function(args)
    local reply = call(unpack(args))
    for _, stream in ipairs(reply or {}) do stampRead(stream[1], args[option(args, 2, 'group') + 1]) end
    return reply
  end)
  define('xpending', function(args)
    local reply = call(unpack(args))
    if failed(reply) or #args == 3 then return reply end
    local minIdle, entries = 0, {}
    if word(args[4]) == 'idle' then
      table.remove(args, 4)
      minIdle = tonumber(table.remove(args, 4))
      note('timeout', minIdle)
    end
    local count = tonumber(args[6])
    args[6] = 1e9
    for _, entry in ipairs(call(unpack(args))) do
      if #entries >= count then break end
      entry[3] = idleTime(args[2], args[3], entry[1])
      if entry[3] >= minIdle then entries[#entries + 1] = entry end
    end
    return entries
  end)
  define('xclaim', function(args)
    local minIdle = #args > 5 and integer(args[5])
    if not minIdle then return call(unpack(args)) end
    note('timeout', minIdle)
    local sent, seen, at, time = { 'xclaim', args[2], args[3], args[4], 0 }, {}, 6, now
    while word(args[at]):find('^%d+%-?%d*$') do
      local id = word(args[at]):gsub('^%d+$', '%0-0')
      local idle = seen[id] or idleTime(args[2], args[3], id)
      if not idle or idle >= minIdle or not exists(args[2], id) then sent[#sent + 1], seen[id] = id, 0 end
      at = at + 1
    end
    for index = at, #args do
      local token, value = word(args[index]), integer(args[index + 1])
      if value and (token == 'idle' or token == 'time') then time = token == 'time' and value or now - value end
      sent[#sent + 1] = args[index]
    end
    sent[#sent + 1] = 'time'
    sent[#sent + 1] = math.max(0, ((time < 0 or time > now) and now or time) - EARLY)
    return call(unpack(sent))
  end)
  define('xautoclaim', function(args)
    local minIdle = #args > 5 and integer(args[5])
    if not minIdle then return call(unpack(args)) end
    note('timeout', minIdle)
    local key, group, recent = args[2], args[3], {}
    for _, entry in ipairs(call('xpending', key, group, args[6], '+', 1e9)) do
      local idle = idleTime(key, group, entry[1])
      if idle < minIdle then recent[#recent + 1] = { entry, now - idle - EARLY } end
      stamp(key, group, entry, idle < minIdle and -1 or now - idle - EARLY)
    end
    args[5] = DAY
    local reply = call(unpack(args))
    for _, saved in ipairs(recent) do stamp(key, group, saved[1], saved[2]) end
    stampRead(key, group)
    return reply
  end)`;

/**
 * Lua code that makes those Redis commands deterministic whose results are random, or come in the
 * order of the server's randomly seeded hash tables. Items are ordered by their SHA-1 with the run's
 * salt instead, which is arbitrary but repeatable, and a SCAN cursor is a position in that order.
 * Redis takes whole buckets, so a page may have up to two items more than COUNT.
 * Sets of integers are listed in ascending order, as Redis lists small ones.
 */
const ORDER = `
  local function sorted(list)
    local isNumeric, ranks = true, {}
    for _, item in ipairs(list) do isNumeric = isNumeric and #item < 16 and integer(item) end
    for _, item in ipairs(list) do ranks[item] = isNumeric and tonumber(item) or real.sha1hex(salt .. item) end
    table.sort(list, function(a, b) return ranks[a] < ranks[b] end)
    return list
  end
  local function picked(list, count, repeats)
    local items = {}
    for at = 1, count do
      local index = math.random(#list)
      items[at] = repeats and list[index] or table.remove(list, index)
    end
    return items
  end
  define('keys smembers sinter sunion sdiff', function(args) return sorted(call(unpack(args))) end)
  define('pubsub', function(args)
    local reply = call(unpack(args))
    local ours = word(args[2]) == 'shardchannels' and option(reply, 1, '${NOTES_CHANNEL}')
    if ours then table.remove(reply, ours) end
    return word(args[2]):find('channels') and sorted(reply) or reply
  end)
  define('randomkey', function(args)
    local reply = call(unpack(args))
    return type(reply) == 'string' and picked(sorted(call('keys', '*')), 1)[1] or reply
  end)
  define('srandmember hrandfield zrandmember', function(args, name)
    local reply, key = call(unpack(args)), args[2]
    if not reply or failed(reply) then return reply end
    local all = name == 'srandmember' and sorted(call('smembers', key))
      or name == 'hrandfield' and call('hkeys', key) or call('zrange', key, 0, -1)
    if #args == 2 then return picked(all, 1)[1] end
    local items = {}
    for _, item in ipairs(picked(all, #reply / (#args - 2), tonumber(args[3]) < 0)) do
      items[#items + 1] = item
      if #args == 4 then items[#items + 1] = call(name == 'hrandfield' and 'hget' or 'zscore', key, item) end
    end
    return items
  end)
  define('spop', function(args)
    if #args ~= 2 and (#args ~= 3 or (integer(args[3]) or -1) < 0) then return call(unpack(args)) end
    local reply = commands.srandmember({ 'srandmember', unpack(args, 2) }, 'srandmember')
    for _, item in ipairs(type(reply) == 'table' and reply or { reply or nil }) do call('srem', args[2], item) end
    return reply
  end)
  define('scan sscan hscan zscan', function(args, name)
    local reply = call(unpack(args))
    if failed(reply) then return reply end
    local at, count, entries, page = name == 'scan' and 2 or 3, 10, {}, {}
    local from, width = tonumber(args[at]) or 0, name:find('^[hz]') and not option(args, 4, 'novalues') and 2 or 1
    for index = at + 1, #args, 2 do
      if word(args[index]) == 'count' then count = tonumber(args[index + 1]) end
    end
    args[at], args[#args + 1], args[#args + 2] = 0, 'count', 1e9
    local found, matches, unfiltered = call(unpack(args))[2], {}, { unpack(args, 1, at) }
    for _, token in ipairs({ 'count', 1e9, width == 1 and name == 'hscan' and 'novalues' or nil }) do
      unfiltered[#unfiltered + 1] = token
    end
    local all = call(unpack(unfiltered))[2]
    local isCompact = name:find('^[hz]') and #all <= 256 and call('object', 'encoding', args[2]) == 'listpack'
    if isCompact and from == 0 then return { '0', found } end
    for index = 1, #found, width do matches[found[index]] = true end
    for index = 1, #all, width do
      local position = tonumber(real.sha1hex(salt .. all[index]):sub(1, 11), 16) + 1
      if position >= from then entries[#entries + 1] = { position, unpack(all, index, index + width - 1) } end
    end
    table.sort(entries, function(a, b) return a[1] < b[1] end)
    if salt ~= '' and entries[1] then count = count + entries[1][1] % 3 end
    for index = 1, math.min(count, #entries) do
      for part = 1, matches[entries[index][2]] and width or 0 do page[#page + 1] = entries[index][part + 1] end
    end
    return { tostring(entries[count + 1] and entries[count + 1][1] or 0), page }
  end)`;

const luaWordList = (names: Iterable<string>): string => `' ${[...names].join(" ")} '`;

/**
 * The members of Lua's `redis` object that scripts can use unchanged in a simulation. If a script
 * uses a member that is neither listed here nor wrapped, the verdict states an assumption about it.
 */
const PLAIN_MEMBERS = words(`sha1hex error_reply status_reply log acl_check_cmd set_repl
  replicate_commands breakpoint debug LOG_DEBUG LOG_VERBOSE LOG_NOTICE LOG_WARNING REPL_ALL REPL_AOF
  REPL_REPLICA REPL_SLAVE REPL_NONE REDIS_VERSION REDIS_VERSION_NUM`);

/**
 * Lua code that builds the `redis` object that scripts see. Its `call` and `pcall` report
 * unsupported commands to the simulator, and run a command's deterministic replacement if it has
 * one. The replacements expect RESP2 replies, so after `redis.setresp(3)` they still run in RESP2
 * and their results are converted.
 */
const DISPATCH = `
  local function among(names, name, sub, full)
    if name == 'xinfo' and full then sub = full end
    if names:find(' ' .. name .. ' ', 1, true) then return name end
    if names:find(' ' .. name .. '|', 1, true) and names:find(' ' .. name .. '|' .. word(sub) .. ' ', 1, true) then
      return name .. '|' .. word(sub)
    end
  end
  local function refuse(name)
    note('refused', name)
    return { err = 'ERR ' .. name .. ' in a script is not simulated' }
  end
  local function report(...)
    local words = {}
    for at, value in ipairs({ ... }) do words[at] = tostring(value):sub(1, ${MAX_WORD}):gsub(' ', '_') end
    note('command', table.concat(words, ' '))
  end
  local function member(_, name)
    if not (${luaWordList(PLAIN_MEMBERS)}):find(' ' .. tostring(name) .. ' ', 1, true) then note('member', tostring(name)) end
    return real[name]
  end
  local function dispatch(...)
    local command, sub, _, full = ...
    local name = word(command)
    local refused = among(${luaWordList(REFUSED_COMMANDS)}, name, sub)
    if refused then return refuse(refused) end
    local volatile = among(${luaWordList([...VOLATILE_COMMANDS, "info"])}, name, sub, full)
    if volatile then note('volatile', volatile) end
    if not plain:find(' ' .. name .. ' ', 1, true) then report(...) end
    local args = commands[name] and { ... }
    if not args or #args ~= select('#', ...) then return call(...) end
    if protocol == 2 then return commands[name](args, name) end
    real.setresp(2)
    local reply = commands[name](args, name)
    real.setresp(3)
    if name == 'xreadgroup' or name:find('rand') and #args == 4 then return refuse(name) end
    if type(reply) ~= 'table' or reply.err or not (' smembers sinter sunion sdiff spop '):find(' ' .. name .. ' ') then
      return reply or nil
    end
    local set = {}
    for _, item in ipairs(reply) do set[item] = true end
    return { set = set }
  end
  return setmetatable({
    pcall = dispatch,
    call = function(...)
      local reply = dispatch(...)
      if failed(reply) then error(reply) end
      return reply
    end,
    setresp = function(version) real.setresp(version) protocol = tonumber(version) end,
    stampRead = stampRead,
  }, { __index = member })`;

/**
 * All of the prelude's Lua code, on one line so that errors in a user's script keep their line
 * numbers.
 */
const TRANSLATION = `function(real, plain) ${BASICS}${EXPIRY}${STREAMS}${ORDER}${DISPATCH} end`
  .split(/\s*\n\s*/)
  .join(" ");

/**
 * Builds the Lua code to put before each script, for the version of Redis that is running.
 * @param plainCommands the commands that the simulator fully supports. A script reports its calls
 * of any other command to the simulator.
 * @param hasAlias whether the server's scripts have the global `server`.
 */
export const preludeFor = (plainCommands: readonly string[], hasAlias: boolean): string =>
  `local redis = (${TRANSLATION})(redis, ${luaWordList(plainCommands)});${hasAlias ? " local server = redis;" : ""}`;

/**
 * Inserts the Lua code from `preludeFor` into a script, after its `#!` line if it has one. The
 * resulting script takes three more arguments: the virtual time in µs, a seed, and the run's salt.
 */
export const withPrelude = (prelude: string, source: string): string =>
  source.startsWith("#!") ? source.replace("\n", () => `\n${prelude}`) : `${prelude}${source}`;

/**
 * The Redis commands that are run inside a Lua script, which rewrites them to be deterministic.
 * SORT is not rewritten; it is listed because only within a script does Redis return the members of
 * an unsorted set in a fixed order.
 */
export const TRANSLATED_COMMANDS: ReadonlySet<string> = new Set([
  ...[...TRANSLATION.matchAll(/define\('(.*?)'/g)].flatMap(([, names]) => names!.split(" ")),
  "sort",
  "sort_ro",
]);

/**
 * A Lua script that runs its arguments as one Redis command. A client's plain command thereby gets
 * virtual time and seeded randomness in the same way as the commands in scripts.
 */
export const ONE_COMMAND = "return redis.pcall(unpack(ARGV))";
