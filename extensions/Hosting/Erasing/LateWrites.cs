using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The writes that a restored server has saved in a generation which it had already forgotten, replayed for the returning generation.</summary>
/// <remarks>
/// The replays follow only the copied items. So a second run writes the same entries, and a write that meets a lost one becomes an ordinary conflict.
/// The server signs them, because their authors may never return.
/// </remarks>
/// <param name="Batches">The entries for the returning object, in portions for <see cref="ObjectProtocol.Take"/>.</param>
/// <param name="Rejected">The writes that cannot be replayed, such as an edit of an erased item.</param>
/// <param name="Writers">The last writes of each key in the old object. Their devices must not replay them again.</param>
/// <param name="SqlNonces">See <see cref="CopiedSqlEdits"/>.</param>
internal sealed record LateWrites(
    IReadOnlyList<IReadOnlyList<Entry>> Batches, IReadOnlyList<ListedWrite> Rejected, IReadOnlyDictionary<KeyId, LastWrites> Writers,
    IReadOnlyList<string> SqlNonces)
{
    /// <param name="journal">The server's store.</param>
    /// <param name="former">The frozen object.</param>
    /// <param name="next">The returning object. It must have the copied items.</param>
    /// <param name="record">The returning generation.</param>
    /// <param name="server">The server's key.</param>
    /// <exception cref="HhsException">Another instance has dropped an object meanwhile.</exception>
    public static LateWrites Of(IJournal journal, Source former, ContentHash next, GenerationHistory record, SecretKey server)
    {
        try
        {
            var stored = new StoredObjectLoader(journal);
            if (!stored.TryGet(former.Id, out var loaded) || !stored.TryGet(next, out var returning)) throw new HhsException(FrozenObjects.Refusal);
            var (source, payloads) = ((GuardedObject)loaded, new PayloadStore(next, journal, StoredObjectLoader.PayloadCacheBytes));
            var target = OpenCopiedItems(returning, record, payloads, stored);
            var (copiedCount, writer) = (target.Replica.Log.Count, new ReplayWriter(target, server));
            new GenerationReplay(source, new CollectionReplayRules(), new(journal, source), writer)
                .Run(FindLate(source, former, record, server.KeyId), new HashSet<string>());

            var entries = CollectionCopy.LastEntriesOf(source, server.KeyId);
            var writers = CollectionCopy.LastTimesOf(source, server.KeyId)
                .ToDictionary(time => time.Key, time => new LastWrites(entries.GetValueOrDefault(time.Key, Position.Empty), time.Value));
            return new(CollectionCopy.InBatches(target.ReadLog(new(From: copiedCount, int.MaxValue)).Entries, payloads),
                [.. writer.Rejected.Select(write => WriteListing.Describe(former.Id, write))], writers, CopiedSqlEdits.NoncesIn(source, server.KeyId));
        }
        catch (Exception) when (!journal.Contains(former.Id, former.Id))
        {
            throw new HhsException(FrozenObjects.Refusal);
        }
    }

    /// <summary>Describes the writes of an object that were made after a time.</summary>
    public static List<ListedWrite> MadeAfter(IJournal journal, ContentHash id, long time)
    {
        if (!new StoredObjectLoader(journal).TryGet(id, out var source)) return [];
        return [.. WriteListing.Describe(source, Enumerable.Range(0, source.Scope.Log.Count).Where(entry => source.Scope.StampOf(entry)?.Time > time))];
    }

    private static LocalObject OpenCopiedItems(ReplicatedObject returning, GenerationHistory record, PayloadStore payloads, StoredObjectLoader stored)
    {
        var log = returning.Scope.Log;
        if (!log.TryIndex(record.LastCopied ?? returning.Id, out int last)) throw new HhsException(FrozenObjects.Refusal);
        var index = log.EntriesIn(log.VersionOf(last)).Order().Select(entry => (log.HeaderOf(entry), log.TagsOf(entry)));
        return new(Replica.Reopen(returning.Id, index, payloads, TypeRegistry.BuiltIn, stored), payloads) { ReadsUnstored = true };
    }

    private static List<int> FindLate(GuardedObject source, Source former, GenerationHistory record, KeyId server)
    {
        var log = source.Scope.Log;
        var counts = source.Counts(log.FrontierVersion);
        var writers = record.Forgotten.FirstOrDefault(each => each.Number == former.Generation)?.Writers;
        var reapplied = new ReappliedWrites();
        // Corrections are left out, because one can be as old as the generation's record, and would then not count as late.
        // The ignored write that a correction applies again is taken instead.
        var late = Enumerable.Range(0, log.Count)
            .Where(entry => WriteListing.IsWrite(source, entry) && !Corrections.IsCorrection(source, entry) && IsLate(entry))
            .ToLookup(entry => counts?.Invoke(entry) != false);
        var applied = late[false].Where(entry => reapplied.Includes(source, entry)).DistinctBy(entry => WriteIds.Of(source, entry));
        return [.. applied.SelectMany(entry => TransactionPart.From(source.Scope, entry)).Concat(late[true]).Order()];

        bool IsLate(int entry)
        {
            if (!KeyId.TryParse(source.AuthorOf(entry), out var author)) return false;
            long time = source.Scope.StampOf(entry)?.Time ?? 0;
            // The generation's record is older than the restore, so the server's own write is late if it is newer than the record.
            // A replay with the server's key keeps its original's time. This class has made it when the object itself came back.
            if (author == server && WriteIds.InReplay(source.Scope.PayloadOf(entry)) is not null) time = former.ReturnTime ?? long.MaxValue;
            if (author == server || former.Generation < record.CompleteFrom) return time > record.Time;
            if (writers?.GetValueOrDefault(author) is not { } last) return true;
            // One key's entries form a chain, and the record names the last one that was copied. If the log has that entry, all after it are late.
            // Otherwise only a device that was itself restored can have sent a later one, and the times decide.
            return log.TryVersion(last.Entries, out var copied) ? !log.Includes(copied, entry) : time > (last.Time ?? record.Time);
        }
    }

    /// <summary>The object that has the late writes, its generation, and the time when that came back after an earlier restore.</summary>
    public sealed record Source(ContentHash Id, long Generation, long? ReturnTime);
}
