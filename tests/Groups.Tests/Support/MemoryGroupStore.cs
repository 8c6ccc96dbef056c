using Hhs.Replicas;

namespace Hhs.Groups.Tests;

/// <summary>A group's logs in memory. <see cref="Copy"/> gives what a crash or a backup would keep.</summary>
internal sealed class MemoryGroupStore : IGroupStore
{
    private readonly SortedDictionary<string, List<byte[]>> _logs = new(StringComparer.Ordinal);

    public IReadOnlyCollection<string> Logs => [.. _logs.Keys];

    public bool HasChanges => false;

    public IEnumerable<byte[]> Records => _logs.Values.SelectMany(records => records);

    /// <summary>Gets each new record, with the name of its log.</summary>
    public Action<string, byte[]>? OnAppend { get; set; }

    /// <summary>Gets the name of each log that is dropped.</summary>
    public Action<string>? OnDrop { get; set; }

    public int CountOf(string log) => _logs.GetValueOrDefault(log)?.Count ?? 0;

    public ReadOnlyMemory<byte> Read(string log, int position) => _logs[log][position];

    public int Append(string log, ReadOnlyMemory<byte> record)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(record.Length, IGroupStore.RecordBytesMax);
        if (!_logs.TryGetValue(log, out var records)) _logs.Add(log, records = []);
        records.Add(record.ToArray());
        OnAppend?.Invoke(log, records[^1]);
        return records.Count - 1;
    }

    public void Drop(string log)
    {
        if (_logs.Remove(log)) OnDrop?.Invoke(log);
    }

    public MemoryGroupStore Copy()
    {
        var copy = new MemoryGroupStore();
        foreach (var (name, records) in _logs) copy._logs.Add(name, [.. records]);
        return copy;
    }
}
