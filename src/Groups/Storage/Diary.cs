using System.Globalization;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The kinds of a diary's notes. The numbers are stored.</summary>
internal enum Note
{
    OutboxWrite = 1, ReviewItem, Refused, KeyCheck, Secret, OriginFile, PendingRequest, PendingEntry, OwnRequest, Invitation, Pin, Suspects, Fork,
    CheckedBase, TakenOver, ReadUpTo, ReadCopy, WaitingBase, Unscrubbed, BaseSeen, Forget, DroppedWrite, LeftLine, Remains, OldSpace, Adopted,
    OwnCard, LastContact, UndoneWrite, SeenAttachment, NamedAttachment, AttachmentsListed, AttachmentsDue, ActiveDevice, FullAt,
    PushSubscription, PushState, TakeoverRefused, RemovalInFork, WithdrawnContest, DroppedVerdicts,
    OwnWait, ShownLine, SealerWaits, LeftState, UndoneValue, FirstSealed, ChosenLine, LeftSeal, SealList, Arrival, CheckedErasure,
    EditMark, UsesRelay, FutureNumber, Submission,
}

/// <summary>This node's own notes about a group: all that does not follow from the sealed logs. It is a small, encrypted, durable dictionary.</summary>
/// <remarks>
/// <see cref="Flush"/> appends the changes to a log, so they share one commit with the blocks that caused them. A note that comes and goes
/// in between is never written. Once most of the log is outdated, the notes move to a new log, and the old one is dropped.
/// </remarks>
internal sealed class Diary
{
    private readonly IGroupStore _store;
    private readonly LocalCipher _cipher;
    private readonly KeyId _node;
    private readonly string _prefix;
    private readonly Dictionary<(Note Kind, ContentHash Key), Value> _notes = [];
    private readonly Dictionary<(Note Kind, ContentHash Key), bool> _changed = [];   // The value says whether the log has the note.
    private readonly HashSet<(Note Kind, ContentHash Key)> _deferred = [];   // The removed notes that the log still has.
    private long _order, _liveBytes, _logBytes;
    private int _generation;
    private bool _mustCompact;
    private Diary? _archive;

    /// <param name="store">The group's logs.</param>
    /// <param name="cipher">The cipher of this node's key.</param>
    /// <param name="node">That key's id. A store that is opened with another key gets another diary, and keeps this one.</param>
    public Diary(IGroupStore store, LocalCipher cipher, KeyId node) : this(store, cipher, node, Prefix)
    {
    }

    private Diary(IGroupStore store, LocalCipher cipher, KeyId node, string prefix)
    {
        (_store, _cipher, _node, _prefix) = (store, cipher, node, $"{prefix}{Convert.ToHexStringLower(node.Hash.ToBytes(), 0, 8)}/");
        int[] generations = [.. store.Logs.Where(log => log.StartsWith(_prefix, StringComparison.Ordinal)).Select(GenerationOf).Order()];
        _generation = generations.LastOrDefault();
        foreach (int old in generations.SkipLast(1)) store.Drop(NameOf(old));
        for (int position = 0; position < store.CountOf(Name); position++) Load(store.Read(Name, position));
    }

    /// <summary>A second diary, for large notes that a start does not need. It is read on its first use, and flushed with this one.</summary>
    public Diary Archive => _archive ??= new(_store, _cipher, _node, ArchivePrefix);

    /// <summary>True if the store also has the diary of another key.</summary>
    public bool HasOthers => _store.Logs.Any(log => log.StartsWith(Prefix, StringComparison.Ordinal) && !log.StartsWith(_prefix, StringComparison.Ordinal));

    public ReadOnlyMemory<byte>? Find(Note kind, ContentHash key = default) => _notes.GetValueOrDefault((kind, key))?.Bytes;

    public bool Has(Note kind, ContentHash key = default) => _notes.ContainsKey((kind, key));

    /// <summary>Returns the notes of a kind, in the order in which they were put.</summary>
    public List<(ContentHash Key, ReadOnlyMemory<byte> Value)> All(Note kind) =>
        [.. _notes.Where(note => note.Key.Kind == kind).OrderBy(note => note.Value.Order).Select(note => (note.Key.Key, note.Value.Bytes))];

    public void Put(Note kind, ContentHash key, ReadOnlyMemory<byte> value)
    {
        _changed.TryAdd((kind, key), Has(kind, key));
        Set((kind, key), new(_order++, value));
    }

    public void Remove(Note kind, ContentHash key = default)
    {
        if (!Has(kind, key)) return;
        _changed.TryAdd((kind, key), true);
        Set((kind, key), null);
    }

    /// <summary>Removes a note, but lets the log keep it until the next other change. So a seal's commit has only its block.</summary>
    /// <remarks>Use it only if a start removes the note again, by reading the stored blocks. A snapshot spares that, so it lists these notes.</remarks>
    public void RemoveLater(Note kind, ContentHash key)
    {
        if (_changed.ContainsKey((kind, key)) || !Has(kind, key)) Remove(kind, key);
        else Defer((kind, key));
    }

    public void SaveDeferred(FieldWriter writer) =>
        writer.Int(_generation).Int(_store.CountOf(Name)).List(_deferred, note => writer.Byte((int)note.Kind).Hash(note.Key));

    /// <summary>Repeats the removals of <see cref="SaveDeferred"/>. A log that has grown since has them already, and may have a note again.</summary>
    public void RestoreDeferred(FieldReader reader)
    {
        bool isSameLog = (reader.Int(), reader.Int()) == (_generation, _store.CountOf(Name));
        var deferred = reader.List(() => (Kind: (Note)reader.Byte(), Key: reader.Hash()));
        if (!isSameLog) return;
        foreach (var (kind, key) in deferred) RemoveLater(kind, key);
    }

    /// <summary>Makes the next <see cref="Flush"/> drop the old log, which still has the removed notes.</summary>
    public void Compact() => _mustCompact = true;

    /// <summary>Hands the changes to the store, for its next commit.</summary>
    /// <param name="mayDefer">False to write the removals of <see cref="RemoveLater"/> even without another change.</param>
    public void Flush(bool mayDefer)
    {
        _archive?.Flush(mayDefer);
        if (_changed.Count == 0 && !_mustCompact && (mayDefer || _deferred.Count == 0)) return;
        foreach (var key in _deferred) _changed[key] = true;
        _deferred.Clear();
        bool isMostlyOutdated = _logBytes > (2 * _liveBytes) + SlackBytes;
        if (isMostlyOutdated || _mustCompact) Restart();
        else Write([.. _changed.Where(change => change.Value || _notes.ContainsKey(change.Key)).Select(change => change.Key)]);
        _changed.Clear();
    }

    private string Name => NameOf(_generation);

    private string NameOf(int generation) => string.Create(CultureInfo.InvariantCulture, $"{_prefix}{generation}");

    private int GenerationOf(string log) => int.Parse(log.AsSpan(_prefix.Length), CultureInfo.InvariantCulture);

    private void Defer((Note, ContentHash) key)
    {
        _deferred.Add(key);
        Set(key, null);
    }

    private void Restart()
    {
        _store.Drop(Name);
        (_generation, _logBytes, _mustCompact) = (_generation + 1, 0, false);

        // Even an empty diary needs a record, or the old log would count again after a crash before its drop.
        Append(new());
        Write([.. _notes.Keys]);
    }

    private void Write(List<(Note Kind, ContentHash Key)> keys)
    {
        var record = new FieldWriter();
        foreach (var key in keys.OrderBy(key => _notes.GetValueOrDefault(key)?.Order ?? -1))
        {
            var note = _notes.GetValueOrDefault(key);
            if (record.Length > 0 && record.Length + (note?.Bytes.Length ?? 0) > GroupLimits.BlockBytesMax) record = Append(record);
            record.Byte((int)key.Kind).Hash(key.Key).Flag(note is not null);
            if (note is not null) record.Bytes(note.Bytes.Span);
        }
        if (record.Length > 0) Append(record);
    }

    private FieldWriter Append(FieldWriter record)
    {
        _store.Append(Name, _cipher.Encrypt(record.Written));
        _logBytes += record.Length + RecordBytes;
        return new();
    }

    private void Load(ReadOnlyMemory<byte> record)
    {
        byte[] plain = _cipher.TryDecrypt(record.Span) ?? throw new InvalidDataException("a group's diary is damaged");
        _logBytes += plain.Length + RecordBytes;
        for (var reader = new FieldReader(plain); reader.Error is not null && !reader.HasFailed;)
            Set(((Note)reader.Byte(), reader.Hash()), reader.Flag() ? new(_order++, reader.Bytes()) : null);
    }

    private void Set((Note, ContentHash) key, Value? value)
    {
        if (_notes.Remove(key, out var old)) _liveBytes -= old.Bytes.Length + RecordBytes;
        if (value is null) return;
        _notes.Add(key, value);
        _liveBytes += value.Bytes.Length + RecordBytes;
    }

    // A start reads the whole log, and pays for each record about as much as for this many bytes.
    private const int RecordBytes = 512;

    private const int SlackBytes = 128 << 10;

    private const string Prefix = "diary/", ArchivePrefix = "archive/";

    private sealed record Value(long Order, ReadOnlyMemory<byte> Bytes);
}
