package org.rmqtt.session.storage.redis;

/**
 * What Redis does at a time. All have the same keys: a hash with the state of the journal, and the sorted set of its buckets. A
 * bucket is a hash whose name is that of the set and a number; it has {@link Changes#BUCKET} records at most, by their places.
 *
 * <p>A full Redis rejects a script only at its first write, and never rejects a delete. The scripts that write begin with a delete of
 * nothing, so changes that the broker has accepted always go through, and with them the deletes that free memory. The broker applies
 * backpressure instead.
 */
final class Scripts {
    /** Whoever has not been heard of for so many seconds has the keys no longer. */
    static final int LEASE_SECONDS = 10;

    /**
     * Takes the keys for a process, and from an earlier one of its data folder. Arguments: a new name for the process, the one it
     * has had here or nothing, a name of its data folder, words that say who it is. Gives the last record that counts, or the words
     * of another process that has the keys.
     */
    static final String CLAIM = """
            local state = redis.call('HMGET', KEYS[1], 'owner', 'folder', 'words', 'seen', 'last')
            local now = redis.call('TIME')[1]
            local isOurs = state[1] == ARGV[2] or ARGV[2] == '' and state[2] == ARGV[3]
            if state[1] and not isOurs and now - state[4] < %d then return state[3] end
            redis.call('HDEL', KEYS[1], '')
            redis.call('HSET', KEYS[1], 'owner', ARGV[1], 'folder', ARGV[3], 'words', ARGV[4], 'seen', now, 'step', 0)
            return tonumber(state[5] or 0)
            """.formatted(LEASE_SECONDS);

    /** Gives the keys back. Argument: the name of the process. */
    static final String RELEASE = """
            if redis.call('HGET', KEYS[1], 'owner') == ARGV[1] then redis.call('HDEL', KEYS[1], 'owner') end
            return 0
            """;

    /**
     * Makes changes, once and in order. Arguments: the name of the process, the number of this step, the last record that counts
     * after it or nothing, and any number of changes: {@code +}, a bucket, a count, places and records; {@code -}, a bucket, a
     * count, places; {@code <}, a bucket, 0, for that bucket and all before it. Gives the last step that was done, or -1 if the
     * keys are no longer those of the process; and 1 if Redis is at its {@code maxmemory}, else 0.
     */
    static final String CHANGE = """
            local state = redis.call('HMGET', KEYS[1], 'owner', 'step')
            if state[1] ~= ARGV[1] then return {-1, 0} end
            if tonumber(ARGV[2]) ~= state[2] + 1 then
              redis.call('HDEL', KEYS[1], '')
              redis.call('HSET', KEYS[1], 'seen', redis.call('TIME')[1])
              return {tonumber(state[2]), 0}
            end
            local probe = redis.pcall('HSET', KEYS[1], 'step', state[2])
            local full = type(probe) == 'table' and probe.err and string.find(probe.err, 'OOM') and 1 or 0
            redis.call('HDEL', KEYS[1], '')
            local i = 4
            while ARGV[i] do
              local kind, bucket, count = ARGV[i], ARGV[i + 1], tonumber(ARGV[i + 2])
              local key = KEYS[2] .. bucket
              if kind == '+' then
                redis.call('HSET', key, unpack(ARGV, i + 3, i + 2 + count))
                redis.call('ZADD', KEYS[2], bucket, bucket)
              elseif kind == '-' then
                redis.call('HDEL', key, unpack(ARGV, i + 3, i + 2 + count))
                if redis.call('EXISTS', key) == 0 then redis.call('ZREM', KEYS[2], bucket) end
              else
                for _, each in ipairs(redis.call('ZRANGEBYSCORE', KEYS[2], '-inf', bucket)) do
                  redis.call('UNLINK', KEYS[2] .. each)
                end
                redis.call('ZREMRANGEBYSCORE', KEYS[2], '-inf', bucket)
              end
              i = i + 3 + count
            end
            redis.call('HSET', KEYS[1], 'step', ARGV[2], 'seen', redis.call('TIME')[1])
            if ARGV[3] ~= '' then redis.call('HSET', KEYS[1], 'last', ARGV[3]) end
            return {tonumber(ARGV[2]), full}
            """;

    /**
     * Gives records in order, each as bucket, place and bytes, until there are enough bytes. Arguments: a bucket, a place in it
     * behind which to begin, how many bytes are enough.
     */
    static final String SCAN = """
            local found, size = {}, 0
            for _, bucket in ipairs(redis.call('ZRANGEBYSCORE', KEYS[2], ARGV[1], '+inf', 'LIMIT', 0, 100)) do
              local places = redis.call('HKEYS', KEYS[2] .. bucket)
              table.sort(places, function(a, b) return tonumber(a) < tonumber(b) end)
              for _, place in ipairs(places) do
                if bucket ~= ARGV[1] or tonumber(place) > tonumber(ARGV[2]) then
                  local record = redis.call('HGET', KEYS[2] .. bucket, place)
                  found[#found + 1] = bucket
                  found[#found + 1] = place
                  found[#found + 1] = record
                  size = size + #record
                  if size > tonumber(ARGV[3]) then return found end
                end
              end
            end
            return found
            """;

    /**
     * Gives records by bucket and place, until there are enough bytes; false for one that is not there. The first arguments: how many
     * bytes, the name of the process, and a step that must be done. After a failover, a record is missing until its step is resent.
     * A Redis that has lost the claim is not read either: the writer must report that first.
     */
    static final String READ = """
            local state = redis.call('HMGET', KEYS[1], 'owner', 'step')
            if state[1] ~= ARGV[2] or tonumber(state[2]) < tonumber(ARGV[3]) then
              return redis.error_reply('TRYAGAIN writes are being resent')
            end
            local found, size = {}, 0
            for i = 4, #ARGV, 2 do
              local record = redis.call('HGET', KEYS[2] .. ARGV[i], ARGV[i + 1])
              found[#found + 1] = record
              size = size + (record and #record or 0)
              if size > tonumber(ARGV[1]) then break end
            end
            return found
            """;

    /** Gives what Redis says of its files and its memory. */
    static final String STATE = "return redis.call('INFO', 'persistence') .. redis.call('INFO', 'memory')";

    private Scripts() {}
}
