using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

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
    /// <summary>True to report the writes of devices.</summary>
    public bool HasWrites { get; init; }

    public override AuthoredWrite? FindWrite(int entry, string key)
    {
        if (!HasWrites || !KeyId.TryParse(record.AuthorOf(entry) ?? "", out var author) || record.IsAdministeredBy(author)) return null;
        var (log, payload) = (record.Scope.Log, record.Scope.PayloadOf(entry));
        if (payload.Text("action") is not ("set" or "remove")) return null;
        var write = ItemWrite.AllIn(payload, out _).FirstOrDefault(each => each.Key == key);
        var basedOn = log.VersionOf(log.PrevOf(entry));
        return write is null || write.IsEcho(payload, record, basedOn) ? null : AuthoredWrite.Of(record, new(log.HashOf(entry), basedOn), payload, write);
    }

    public override IEnumerable<string> MovedBy(FeedStep step) => ListMoves.KeysOf(record, step.Entry, step.After);

    public override byte[]? Read(string key, DagVersion version) =>
        MapItems.ReadAt(record, version, key, PropertyNameIndex.NamesOf(record, key), new PresentItems(record) { At = version }.CandidatesOf)?.ToText();

    protected override IEnumerable<string> WrittenBy(int entry) => MapItems.KeysOf([.. record.FieldsOf([entry])]);

    protected override IEnumerable<string> Differing(DagVersion before, DagVersion after) => MapItems.KeysOf(record.FieldsBetween(before, after));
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
