using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Reads and writes a journal's settings, and can collect many writes into one commit. A write that changes nothing is skipped.</summary>
/// <remarks>
/// After <see cref="Start"/>, writes wait for <see cref="Commit"/>, and each setting is read from the store once. Reads see the waiting writes.
/// Only one caller at a time may use a started buffer. Otherwise each call goes to the store, and any thread may call the class.
/// </remarks>
internal sealed class SettingsBuffer(IJournal journal)
{
    private readonly Dictionary<string, ReadOnlyMemory<byte>?> _cache = new(StringComparer.Ordinal);
    private readonly List<KeyValuePair<string, ReadOnlyMemory<byte>?>> _pending = [];

    public bool IsStarted { get; private set; }

    public void Start() => IsStarted = true;

    /// <summary>Stores the waiting writes in their order, and empties the cache. After an exception, they are still waiting.</summary>
    public void Commit()
    {
        if (_pending.Count > 0) journal.PutSettings([.. _pending]);
        _pending.Clear();
        _cache.Clear();
    }

    /// <summary>Commits, and then passes each call to the store again.</summary>
    public void Stop()
    {
        Commit();
        IsStarted = false;
    }

    /// <summary>Runs work, and stores its writes in one commit. After an exception, they are discarded.</summary>
    public void InOneCommit(Action work)
    {
        Start();
        try
        {
            work();
            Commit();
        }
        finally
        {
            _pending.Clear();
            Stop();
        }
    }

    /// <summary>Reads settings into the cache of a started buffer, if the store can read them all in one round trip.</summary>
    public void Prefetch(IEnumerable<string> names)
    {
        if (!IsStarted || journal.Batches is not { } batches) return;
        string[] wanted = [.. names.Distinct()];
        var found = batches.GetSettings(wanted);
        foreach (string name in wanted) _cache.TryAdd(name, found.TryGetValue(name, out var value) ? value : Missing);
    }

    /// <summary>Returns a setting's value, or null if it does not exist.</summary>
    public ReadOnlyMemory<byte>? Get(string name)
    {
        if (IsStarted && _cache.TryGetValue(name, out var cached)) return cached;
        var value = journal.TryGetSetting(name, out var stored) ? stored : Missing;
        if (IsStarted) _cache[name] = value;
        return value;
    }

    /// <inheritdoc cref="IJournal.Settings"/>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix)
    {
        var stored = journal.Settings(prefix);
        var changes = _pending.FindAll(change => change.Key.StartsWith(prefix, StringComparison.Ordinal));
        if (changes.Count == 0) return stored;
        var merged = new SortedDictionary<string, ReadOnlyMemory<byte>>(stored.ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, value) in changes)
        {
            if (value is { } bytes) merged[name] = bytes;
            else merged.Remove(name);
        }
        return [.. merged];
    }

    /// <summary>Returns whether a setting has a value, or does not exist if the value is null.</summary>
    public bool Holds(string name, byte[]? value) => Get(name) is { } stored ? value is not null && stored.Span.SequenceEqual(value) : value is null;

    /// <summary>Writes a setting, or removes it if the value is null.</summary>
    public void Put(string name, byte[]? value)
    {
        if (Holds(name, value)) return;
        if (IsStarted) Write((name, value));
        else journal.PutSetting(name, value is null ? Missing : value);
    }

    /// <summary>Writes settings in one commit, without comparing them with the stored ones.</summary>
    public void Write(params IEnumerable<(string Name, byte[]? Value)> settings)
    {
        var changes = new List<KeyValuePair<string, ReadOnlyMemory<byte>?>>();
        foreach (var (name, value) in settings) changes.Add(new(name, value is null ? Missing : value));
        if (IsStarted) Buffer(changes);
        else if (changes.Count > 0) journal.PutSettings(changes);
    }

    private void Buffer(List<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        _pending.AddRange(changes);
        foreach (var (name, value) in changes) _cache[name] = value;
    }

    // A plain null would be converted to an empty value.
    private static ReadOnlyMemory<byte>? Missing => null;
}
