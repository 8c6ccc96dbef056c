using System.Globalization;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Stores each name's <see cref="NameGeneration"/>, and the writers' last entries and times in its earlier generations.</summary>
/// <remarks>The keys contain only a hash of the name, because the setting outlasts a deletion, and a name can be personal data.</remarks>
internal sealed class GenerationStore(IJournal journal)
{
    /// <summary>The names that have a pending step.</summary>
    public IReadOnlyList<string> PendingNames =>
        [.. journal.Settings(Prefix).Select(setting => Decode(setting.Value).Pending?.Name).OfType<string>().Where(name => name is not "")];

    public NameGeneration Read(string name) => Read(HashOf(name));

    public NameGeneration Read(ContentHash nameHash) => journal.TryGetSetting(Prefix + nameHash, out var value) ? Decode(value) : First;

    /// <summary>Reads the states of many names in one call of the store.</summary>
    public Dictionary<string, NameGeneration> Read(IEnumerable<string> names)
    {
        var keys = names.Distinct().ToDictionary(name => name, name => Prefix + HashOf(name));
        var stored = journal.GetSettings(keys.Values);
        return keys.ToDictionary(one => one.Key, one => stored.TryGetValue(one.Value, out var value) ? Decode(value) : First);
    }

    /// <summary>Returns true if the name still has the given state.</summary>
    public bool Holds(ContentHash nameHash, NameGeneration state) => Encode(Read(nameHash)).AsSpan().SequenceEqual(Encode(state));

    /// <inheritdoc cref="TryReplace(ContentHash, NameGeneration, NameGeneration)"/>
    public bool TryReplace(string name, NameGeneration expected, NameGeneration next) => TryReplace(HashOf(name), expected, next);

    /// <summary>Replaces a name's state, unless another instance has changed it. Calls for one name must not overlap within a process.</summary>
    /// <returns>False if the state was not <paramref name="expected"/>, or if the store's response was lost.</returns>
    public bool TryReplace(ContentHash nameHash, NameGeneration expected, NameGeneration next)
    {
        if (!Holds(nameHash, expected)) return false;
        string key = Prefix + nameHash;
        if (journal.Persistent is { } atomic) return atomic.TryReplaceSetting(key, expected == First ? null : Encode(expected), Encode(next));
        journal.PutSetting(key, Encode(next));
        return true;
    }

    /// <summary>Returns the last entries of a device's keys that were copied from a forgotten generation.</summary>
    /// <remarks>
    /// A device that was restored from its own backup may have repeated its writes in a later generation already.
    /// The result then includes one entry of that generation. The device lacks that entry, so it does not repeat the writes again.
    /// </remarks>
    public Position LastEntriesOf(string name, long generation, IEnumerable<KeyId> keys)
    {
        var entries = ReadValues(LastEntriesPrefix(name), generation, keys);
        var later = entries.Where(each => each.Key > generation).SelectMany(each => each);
        // If a restore has lost the last entries, a hash that no device has tells the device that its unconfirmed writes are uncertain.
        if (generation < new FormerGenerations(journal).GapOf(name)?.Generation) later = [$"{HashOf(name)}"];
        return Position.Of([.. entries[generation].Concat(later.Take(1)).Select(hash => ContentHash.Parse(hash))]);
    }

    /// <summary>Returns the newest generation before the given one that has entries of a device's keys, with the last of them. Null if none has.</summary>
    public (long Generation, Position Entries)? LastEntriesBefore(string name, long generation, IEnumerable<KeyId> keys)
    {
        var newest = ReadValues(LastEntriesPrefix(name), 0, keys).Where(each => each.Key < generation).MaxBy(each => each.Key);
        return newest is null ? null : (newest.Key, Position.Of([.. newest.Select(hash => ContentHash.Parse(hash))]));
    }

    /// <summary>Returns true if the last entries say that a restore has lost the real ones. Their time is then from the server's clock.</summary>
    public static bool IsGap(string name, Position lastEntries) => lastEntries.Contains(HashOf(name));

    /// <summary>Returns the latest time of the entries of a device's keys, in a forgotten generation and all later ones.</summary>
    /// <returns>Null if there is no such entry, or if an earlier release has forgotten one without storing its time.</returns>
    public long? LastTimeOf(string name, long generation, IReadOnlyCollection<KeyId> keys)
    {
        var times = ReadValues(LastTimesPrefix(name), generation, keys);
        bool isComplete = ReadValues(LastEntriesPrefix(name), generation, keys).All(entries => times.Contains(entries.Key));
        var known = times.SelectMany(each => each).Select(time => (long?)ParseNumber(time));
        if (new FormerGenerations(journal).GapOf(name) is var (gapEnd, gapTime) && generation < gapEnd) known = known.Append(gapTime);
        return isComplete ? known.Max() : null;
    }

    /// <summary>Returns the last writes of all keys, by generation.</summary>
    public Dictionary<long, Dictionary<KeyId, LastWrites>> WritersOf(string name)
    {
        var writers = new Dictionary<long, Dictionary<KeyId, LastWrites>>();
        var entries = ReadLines(LastEntriesPrefix(name)).Select(line => (line.Generation, line.Key, Writes: new LastWrites(ToPosition(line.Values), null)));
        var times = ReadLines(LastTimesPrefix(name)).Select(line => (line.Generation, line.Key, new LastWrites(Position.Empty, ParseNumber(line.Values[0]))));
        foreach (var (generation, key, writes) in entries.Concat(times))
        {
            writers.TryAdd(generation, []);
            Merge(writers[generation], KeyId.Parse(key), writes);
        }
        return writers;

        static Position ToPosition(string[] hashes) => Position.Of([.. hashes.Select(hash => ContentHash.Parse(hash))]);
    }

    /// <summary>Adds last writes to the stored ones.</summary>
    public void AddWriters(string name, IEnumerable<ForgottenGeneration> generations)
    {
        var stored = WritersOf(name);
        foreach (var (number, added) in generations)
        {
            stored.TryAdd(number, []);
            var writers = stored[number];
            foreach (var (key, writes) in added) Merge(writers, key, writes);
            PutLastEntries(name, number, writers.Where(one => one.Value.Entries.Count > 0).ToDictionary(one => one.Key, one => one.Value.Entries));
            PutLastTimes(name, number, writers.Where(one => one.Value.Time is not null).ToDictionary(one => one.Key, one => one.Value.Time!.Value));
        }
    }

    /// <summary>Stores the last entries. They stay until the collection is deleted, because a device can return to an old backup of its own.</summary>
    public void PutLastEntries(string name, long generation, IReadOnlyDictionary<KeyId, Position> writers) =>
        PutLines($"{LastEntriesPrefix(name)}{generation}", writers.Select(writer => $"{writer.Key} {string.Join(' ', writer.Value)}\n"));

    /// <summary>Stores the latest time of each writer's entries, for as long as the last entries.</summary>
    public void PutLastTimes(string name, long generation, IReadOnlyDictionary<KeyId, long> writers) =>
        PutLines($"{LastTimesPrefix(name)}{generation}", writers.Select(writer => $"{writer.Key} {writer.Value}\n"));

    /// <summary>Deletes the last entries and their times.</summary>
    public void DeleteLastEntriesBefore(string name, long generation)
    {
        foreach (string prefix in (string[])[LastEntriesPrefix(name), LastTimesPrefix(name)])
        {
            foreach (var (key, _) in journal.Settings(prefix))
            {
                if (ParseNumber(key[prefix.Length..]) < generation) journal.PutSetting(key, null);
            }
        }
    }

    /// <summary>Returns the nonces of the newest SQL edits in the name's forgotten generations. See <see cref="CopiedSqlEdits"/>.</summary>
    public IReadOnlyList<string> SqlNoncesOf(string name) =>
        journal.TryGetSetting(SqlNoncesKey(name), out var value) ? Encoding.UTF8.GetString(value.Span).Split('\n') : [];

    /// <summary>Stores nonces before the earlier ones, because a table can be several generations behind.</summary>
    public void AddSqlNonces(string name, IReadOnlyList<string> nonces)
    {
        if (nonces.Count == 0) return;
        var newest = nonces.Union(SqlNoncesOf(name), StringComparer.Ordinal).Take(CopiedSqlEdits.NoncesMax);
        journal.PutSetting(SqlNoncesKey(name), Encoding.UTF8.GetBytes(string.Join('\n', newest)));
    }

    public void DeleteSqlNonces(string name)
    {
        if (journal.TryGetSetting(SqlNoncesKey(name), out _)) journal.PutSetting(SqlNoncesKey(name), null);
    }

    private static void Merge(Dictionary<KeyId, LastWrites> writers, KeyId key, LastWrites added) => writers[key] = writers.TryGetValue(key, out var known)
        ? new(Position.Of([.. known.Entries.Union(added.Entries)]), new[] { known.Time, added.Time }.Max())
        : added;

    private ILookup<long, string> ReadValues(string prefix, long firstGeneration, IEnumerable<KeyId> keys)
    {
        var own = keys.Select(key => key.ToString()).ToHashSet(StringComparer.Ordinal);
        var values = from line in ReadLines(prefix, firstGeneration)
                     where own.Contains(line.Key)
                     from value in line.Values
                     select (line.Generation, value);
        return values.ToLookup(each => each.Generation, each => each.value);
    }

    // Each generation has a setting with a line for each writer: the key's id, and then its values.
    private IEnumerable<(long Generation, string Key, string[] Values)> ReadLines(string prefix, long firstGeneration = 0) =>
        from setting in journal.Settings(prefix)
        let generation = ParseNumber(setting.Key[prefix.Length..])
        where generation >= firstGeneration
        from line in Encoding.UTF8.GetString(setting.Value.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let parts = line.Split(' ')
        select (generation, parts[0], parts[1..]);

    private void PutLines(string key, IEnumerable<string> lines)
    {
        if (string.Concat(lines) is { Length: > 0 } text) journal.PutSetting(key, Encoding.UTF8.GetBytes(text));
    }

    // Writes one field on each line. A name has no control characters.
    private static byte[] Encode(NameGeneration state)
    {
        string text = $"{state.Number}\n{state.Origin}\n{(state.IsDeleted ? Deleted : "")}\n{state.PreviousEnd}\n{state.CopyEnd}";
        if (state.Pending is { } step) text += $"\n{step.Name}\n{step.CopyTo}\n{string.Join(' ', step.Obsolete)}";
        return Encoding.UTF8.GetBytes(text);
    }

    private static NameGeneration Decode(ReadOnlyMemory<byte> value)
    {
        string[] lines = Encoding.UTF8.GetString(value.Span).Split('\n');
        return new()
        {
            Number = ParseNumber(lines[0]),
            Origin = ParseNumber(lines[1]),
            IsDeleted = lines[2] == Deleted,
            PreviousEnd = lines[3],
            CopyEnd = lines[4],
            Pending = lines[5..] is [var name, var copyTo, var obsolete] ? new(name, ParseNumber(copyTo), ParseHashes(obsolete)) : null,
        };
    }

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static ContentHash[] ParseHashes(string text) => [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(id => ContentHash.Parse(id))];

    private static string LastEntriesPrefix(string name) => $"{ServerKeys.LastEntries}{HashOf(name)}/";

    private static string LastTimesPrefix(string name) => $"{ServerKeys.LastTimes}{HashOf(name)}/";

    private static string SqlNoncesKey(string name) => $"{ServerKeys.SqlNonces}{HashOf(name)}";

    public static ContentHash HashOf(string name) => ContentHash.Of(Encoding.UTF8.GetBytes($"hhs-actors/generation {name}"));

    private const string Prefix = ServerKeys.Generation;
    private const string Deleted = "deleted";
    private static readonly NameGeneration First = new();
}
