using System.Buffers.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>One log of a <see cref="GroupStore"/>: a chain of entries in the journal. The first names the log, and each other one has a record.</summary>
internal sealed class GroupLog
{
    private readonly IJournal _journal;
    private readonly PayloadStore _payloads;
    private readonly List<ContentHash> _recent = [];   // The hashes of the last entry that was stored at the start, and of all later ones.
    private readonly int _olderCount;
    private ContentHash[]? _older;   // The hashes before those. They are read only if the store cannot find a single one.
    private List<JournalEntry> _unstored = [];

    /// <summary>Opens a log, or begins one if <paramref name="stored"/> is null.</summary>
    public GroupLog(IJournal journal, GroupLogs.Listed listed, ObjectSummary? stored)
    {
        (_journal, Listed, _payloads) = (journal, listed, new(listed.Id, journal, CachedBytesMax));
        if (stored is null)
        {
            Add(JsonText.Write(Literal.Map.Of(("group", listed.Group.ToString()), ("log", listed.Name))));
            return;
        }
        if (stored.Frontier is not { Count: 1 } head) throw new InvalidDataException($"the log '{listed.Name}' of group {listed.Group} is not a chain");
        _olderCount = (int)stored.EntryCount - 1;
        _recent.Add(head[0]);
    }

    public GroupLogs.Listed Listed { get; }

    /// <summary>The fencing token of the log's object; null until the log is listed in the journal.</summary>
    public Epoch? Epoch { get; set; }

    public int Count => _olderCount + _recent.Count - 1;

    public bool HasUnstored => _unstored.Count > 0;

    /// <summary>Returns true if a payload has the form of a record.</summary>
    public static bool IsRecord(ReadOnlySpan<byte> json) => json.StartsWith(Opening);

    public void Append(ReadOnlySpan<byte> record)
    {
        byte[] json = new byte[Opening.Length + Base64.GetMaxEncodedToUtf8Length(record.Length) + Closing.Length];
        Opening.CopyTo(json);
        Base64.EncodeToUtf8(record, json.AsSpan(Opening.Length), out _, out _);
        Closing.CopyTo(json.AsSpan(json.Length - Closing.Length));
        Add(json);
    }

    /// <exception cref="JournalException">The record is lost. The group must be loaded again, and the log is then shorter.</exception>
    public ReadOnlyMemory<byte> Read(int position)
    {
        int number = position + 1;
        var hash = number >= _olderCount ? _recent[number - _olderCount] : OlderHashAt(number);
        if (!_payloads.TryReadUncached(hash, number, out var json)) throw Damaged();
        var digits = json.Span[Opening.Length..^Closing.Length];
        byte[] record = new byte[Base64.GetMaxDecodedFromUtf8Length(digits.Length)];
        Base64.DecodeFromUtf8(digits, record, out _, out int length);
        return record.AsMemory(0, length);
    }

    public List<JournalEntry> TakeUnstored()
    {
        var taken = _unstored;
        _unstored = [];
        return taken;
    }

    public void MarkStored(IReadOnlyList<JournalEntry> entries)
    {
        foreach (var entry in entries) _payloads.MarkStored(entry.Entry);
    }

    // The text is canonical JSON, so its hash is the payload's.
    private void Add(byte[] json)
    {
        var header = new Header(ContentHash.Of(json), _recent is [.., var last] ? Position.Of([last]) : Position.Empty);
        _recent.Add(header.Hash);
        _payloads.Hold(header.Hash, json);
        _unstored.Add(new(header, json, Tags: default));
    }

    // A start needs only a few records, such as that of the chapter's key.
    private ContentHash OlderHashAt(int number) => _older?[number] ?? _journal.Persistent?.FindEntryAt(Listed.Id, number) ?? (_older = ReadOlder())[number];

    private ContentHash[] ReadOlder()
    {
        var stored = _journal.ReadLog(Listed.Id);
        var log = new DagLog(stored.Start, (_, _) => throw new InvalidOperationException("the payload hashes of a group's log are never needed"));
        var hashes = Enumerable.Range(0, log.Count).Select(log.HashOf).Concat(stored.Rest.Select(entry => entry.Header.Hash)).ToArray();
        return hashes.Length > _olderCount ? hashes : throw Damaged();
    }

    private JournalException Damaged() => new(JournalFault.DamagedRecord, $"the log '{Listed.Name}' of group {Listed.Group} has lost records");

    private static ReadOnlySpan<byte> Opening => "{\"record\":\""u8;

    private static ReadOnlySpan<byte> Closing => "\"}"u8;

    private const int CachedBytesMax = 1 << 20;
}
