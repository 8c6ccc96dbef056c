using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>The arrival of one entry, with the versions of the whole log just before and after it.</summary>
internal readonly record struct FeedStep(int Entry, DagVersion Before, DagVersion After);

/// <summary>Gives a <see cref="FeedReader"/> the items of one kind of collection.</summary>
internal abstract class FeedSource(GuardedObject target)
{
    public GuardedObject Target { get; } = target;

    /// <summary>Returns the keys of the items that an entry may have changed.</summary>
    /// <remarks>
    /// A change of permissions can cancel earlier writes, so only a comparison of both versions finds its items.
    /// Other entries skip that comparison, because its cost grows with the number of concurrent entries.
    /// </remarks>
    public IEnumerable<string> AffectedBy(FeedStep step) =>
        Target.Scope.TagsOf(step.Entry, ObjectAuthority.RefVersionKey).Any() ? Differing(step.Before, step.After) : WrittenBy(step.Entry);

    /// <summary>Returns the keys whose place in a list an entry has changed.</summary>
    public virtual IEnumerable<string> MovedBy(FeedStep step) => [];

    /// <summary>Returns a device's write of an item, or null if the entry is none or the feed reports only changes.</summary>
    public virtual AuthoredWrite? FindWrite(int entry, string key) => null;

    /// <summary>Returns an item's JSON at a version, or null if the item does not exist there.</summary>
    public abstract byte[]? Read(string key, DagVersion version);

    protected abstract IEnumerable<string> WrittenBy(int entry);

    protected abstract IEnumerable<string> Differing(DagVersion before, DagVersion after);
}

/// <summary>The items of a map or list.</summary>
internal sealed class MapFeedSource(ReplicatedRecord record) : FeedSource(record)
{
    private ReadEntry? _last;   // The items of one entry are read in a row.

    /// <summary>True to report the writes of devices.</summary>
    public bool HasWrites { get; init; }

    public override AuthoredWrite? FindWrite(int entry, string key)
    {
        if (!HasWrites || !KeyId.TryParse(record.AuthorOf(entry) ?? "", out var author) || record.IsAdministeredBy(author)) return null;
        if (_last?.Entry != entry) _last = Read(entry);
        var (log, payload) = (record.Scope.Log, _last.Payload);
        var basedOn = log.VersionOf(log.PrevOf(entry));
        if (!_last.Writes.TryGetValue(key, out var write) || write.IsEcho(payload, record, basedOn)) return null;
        return AuthoredWrite.Of(_last.WriteId, record, new(log.HashOf(entry), basedOn), payload, write);
    }

    public override IEnumerable<string> MovedBy(FeedStep step) => ListMoves.KeysOf(record, step.Entry, step.After);

    public override byte[]? Read(string key, DagVersion version) =>
        MapItems.ReadAt(record, version, key, PropertyNameIndex.NamesOf(record, key), new PresentItems(record) { At = version }.CandidatesOf)?.ToText();

    protected override IEnumerable<string> WrittenBy(int entry) => MapItems.KeysOf([.. record.FieldsOf([entry])]);

    protected override IEnumerable<string> Differing(DagVersion before, DagVersion after) => MapItems.KeysOf(record.FieldsBetween(before, after));

    private sealed record ReadEntry(int Entry, Literal.Map Payload, string WriteId, Dictionary<string, ItemWrite> Writes);

    private ReadEntry Read(int entry)
    {
        var payload = record.Scope.PayloadOf(entry);
        var writes = payload.Text("action") is "set" or "remove" ? ItemWrite.AllIn(payload, out _) : [];
        int first = TransactionPart.FirstOf(record.Scope, entry, payload);
        string writeId = WriteIds.ForApp(first == entry ? payload : record.Scope.PayloadOf(first), record.Scope.Log.HashOf(first));
        return new(entry, payload, writeId, writes.ToDictionary(write => write.Key, StringComparer.Ordinal));
    }
}

/// <summary>The items of a log. An item's key is the hash of its entry.</summary>
internal sealed class LogFeedSource(ReplicatedLog log) : FeedSource(log)
{
    public override byte[]? Read(string key, DagVersion version) =>
        log.Scope.Log.TryIndex(ContentHash.Parse(key), out int entry) && log.View(version).Has(entry) ? JsonText.Write(log.RecordOf(entry).Value) : null;

    protected override IEnumerable<string> WrittenBy(int entry) =>
        log.Scope.TagsOf(entry, ReplicatedLog.AppendTag.Key).Select(_ => log.Scope.Log.HashOf(entry).ToString());

    protected override IEnumerable<string> Differing(DagVersion before, DagVersion after)
    {
        var delta = log.Delta(before, after);
        return delta.Added.Concat(delta.Removed).Select(each => each.Record.Entry.ToString());
    }
}
