using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The entries that give a new object the present items of a frozen collection, without its history.</summary>
/// <remarks>
/// <para>
/// The entries are written in memory, without nonces or times, so they depend only on the frozen object and the server's key.
/// Importing them again, after a crash or by two instances at once, therefore changes nothing.
/// </para>
/// <para>The copy is made from the store, on the caller's thread. So the frozen object keeps answering reads meanwhile.</para>
/// </remarks>
/// <param name="Batches">The entries after the create entry, in portions for <see cref="ObjectProtocol.Take"/>.</param>
/// <param name="Heads">The new object's version after the import.</param>
/// <param name="LastEntries">For each writer except the server, the newest of its entries that took effect in the frozen object.</param>
internal sealed record CollectionCopy(IReadOnlyList<IReadOnlyList<Entry>> Batches, Position Heads, IReadOnlyDictionary<KeyId, Position> LastEntries)
{
    /// <summary>The nonces of the newest SQL edits in the frozen object. See <see cref="CopiedSqlEdits"/>.</summary>
    public IReadOnlyList<string> SqlNonces { get; init; } = [];

    /// <summary>For each writer except the server, the latest time that any of its entries claims, in Unix milliseconds.</summary>
    public required IReadOnlyDictionary<KeyId, long> LastTimes { get; init; }

    /// <summary>The frozen object's <see cref="Landmarks"/>.</summary>
    public required Position Landmarks { get; init; }

    /// <summary>Copies a frozen map, list, log or text.</summary>
    /// <param name="journal">The server's store. It must have the permissions of both objects.</param>
    /// <param name="id">The frozen object.</param>
    /// <param name="heads">The frozen object's final version.</param>
    /// <param name="create">The new object's create payload.</param>
    /// <param name="server">The server's key.</param>
    /// <exception cref="HhsException">The frozen object was dropped meanwhile, or is damaged.</exception>
    public static CollectionCopy Of(IJournal journal, ContentHash id, Position heads, Literal.Map create, SecretKey server)
    {
        try
        {
            var stored = new StoredObjectLoader(journal);
            // A part of the log would give an earlier state, with items that were removed since.
            if (!stored.TryGet(id, out var source) || !source.Scope.Log.Frontier.Equals(heads))
                throw new HhsException(new(RejectCode.NotStored, $"the store has lost entries of object {id}"));
            var batches = Write([.. CommandsFor(source)], create, stored, server, out var copiedHeads);
            var guarded = (GuardedObject)source;
            return new(batches, copiedHeads, LastEntriesOf(guarded, server.KeyId))
            {
                SqlNonces = CopiedSqlEdits.NoncesIn(guarded, server.KeyId),
                LastTimes = LastTimesOf(guarded, server.KeyId),
                Landmarks = Hhs.Login.Landmarks.Of(source.Scope.Log),
            };
        }
        catch (Exception) when (!journal.Contains(id, id))
        {
            throw new HhsException(FrozenObjects.Refusal);
        }
    }

    /// <summary>Returns true if an entry that the server has signed belongs to a copy. All other writes of items have a nonce.</summary>
    public static bool IsCopied(Literal.Map payload) => !payload.Has(GuardedObject.Nonce);

    private static IEnumerable<IObjectCommand> CommandsFor(ReplicatedObject source)
    {
        var at = source.Scope.Log.FrontierVersion;
        return source switch
        {
            ReplicatedRecord record => CopiedItems.CommandsFor(record, at),
            ReplicatedLog log => log.View(at).All().Select(record => new LogMessages.Append(record.Value)),
            ReplicatedText text => InsertsOf(text.View(at).Text),
            _ => throw HhsException.Invalid($"the history of a {source.TypeId} cannot be forgotten"),
        };
    }

    private static IEnumerable<IObjectCommand> InsertsOf(string text)
    {
        int index = 0;
        foreach (string part in TextPayloads.SplitIntoInserts(text).Where(part => part.Length > 0))
        {
            yield return new TextMessages.Insert(index, part);
            index += part.Length;
        }
    }

    private static List<List<Entry>> Write(IObjectCommand[] commands, Literal.Map create, StoredObjectLoader stored, SecretKey server, out Position heads)
    {
        using var scratch = new MemoryJournal();
        var first = TypeRegistry.BuiltIn.CreateEntry(create, null);
        var payloads = new PayloadStore(first.Hash, scratch, StoredObjectLoader.PayloadCacheBytes);
        var copy = new LocalObject(ReplicaStorage.Load(first.Hash, scratch, payloads, TypeRegistry.BuiltIn, stored), payloads) { ReadsUnstored = true };
        copy.Judge([first]);
        if (copy.Write(commands, server).Refused is { } refused) throw new UnreachableException($"an item cannot be copied: {refused.Why}");
        heads = copy.Replica.Log.Frontier;
        return InBatches(copy.ReadLog(new(From: 1, int.MaxValue)).Entries, payloads);
    }

    public static List<List<Entry>> InBatches(IReadOnlyList<Entry> entries, PayloadStore payloads)
    {
        var batches = new List<List<Entry>>();
        int bytes = BytesPerBatch;
        foreach (var entry in entries)
        {
            if (bytes >= BytesPerBatch)
            {
                batches.Add([]);
                bytes = 0;
            }
            batches[^1].Add(entry);
            bytes += payloads.TextOf(entry.Hash).Length + JournalEntry.OverheadBytes;
        }
        return batches;
    }

    public static Dictionary<KeyId, Position> LastEntriesOf(GuardedObject source, KeyId server)
    {
        var log = source.Scope.Log;
        var takesEffect = source.Counts(log.FrontierVersion);
        var (newest, reapplied) = (new Dictionary<KeyId, DagVersion>(), new ReappliedWrites());
        for (int entry = log.Count - 1; entry > 0; entry--)
        {
            if (!KeyId.TryParse(source.AuthorOf(entry), out var author) || author == server) continue;
            var known = newest.GetValueOrDefault(author, DagVersion.Empty);
            if (log.Includes(known, entry)) continue;
            if (takesEffect?.Invoke(entry) != false || reapplied.Includes(source, entry)) newest[author] = log.VersionOf([entry, .. known.Tips]);
        }
        return newest.ToDictionary(writer => writer.Key, writer => log.PositionOf(writer.Value));
    }

    // The last entry need not have the latest time, because a clock can go back, and a replay keeps the time of its original.
    public static Dictionary<KeyId, long> LastTimesOf(GuardedObject source, KeyId server)
    {
        var times = new Dictionary<KeyId, long>();
        for (int entry = 1; entry < source.Scope.Log.Count; entry++)
        {
            if (!KeyId.TryParse(source.AuthorOf(entry), out var author) || author == server) continue;
            times[author] = Math.Max(times.GetValueOrDefault(author), source.Scope.StampOf(entry)?.Time ?? 0);
        }
        return times;
    }

    private const int BytesPerBatch = 512 << 10;
}
