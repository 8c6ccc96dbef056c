using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>A cache of the writer and time of an object's entries, so that each payload is read only once.</summary>
/// <remarks>
/// An editor requests the authors after each change, and decrypting a private object's payloads is expensive.
/// The cache lives as long as the object is loaded.
/// </remarks>
internal sealed class EntryStamps
{
    private static readonly ConditionalWeakTable<ReplicatedObject, EntryStamps> Caches = [];

    private readonly ReplicatedObject _object;
    private readonly Dictionary<int, Write> _cache = [];
    private readonly Dictionary<(string? Name, string? Key), ChangeAuthor> _authors = [];
    private long _latestValidTime;

    private EntryStamps(ReplicatedObject obj) => _object = obj;

    /// <summary>The data that the history needs about one entry.</summary>
    /// <param name="Claimed">The Unix time in milliseconds that the writer recorded, even if it is in the future; 0 if no time was recorded.</param>
    /// <param name="By">The writer.</param>
    /// <param name="Removed">A score for how much content the entry removed: see <see cref="ItemWeight"/>.</param>
    /// <param name="Undo">An id of the revert or restore that wrote the entry; null for an ordinary write.</param>
    /// <param name="Run">For a writer with neither name nor key, the <see cref="Stamp.Run"/>. Otherwise null.</param>
    public readonly record struct Write(long Claimed, ChangeAuthor By, int Removed, string? Undo, string? Run)
    {
        /// <summary>Returns false if another write has another writer, or may have.</summary>
        public bool HasWriterOf(Write other) => By == other.By && Run == other.Run;
    }

    /// <summary>
    /// Returns the object's cache of writers and times.
    /// All callers share one instance, and each call overwrites its current time, so finish using the result before calling again.
    /// </summary>
    /// <param name="obj">The object.</param>
    /// <param name="now">The current Unix time in milliseconds. Entry times more than five minutes after it are ignored.</param>
    /// <exception cref="Model.Parts.NotHeldException">The object is a partial copy.</exception>
    public static EntryStamps Of(ReplicatedObject obj, long now)
    {
        if (obj.Scope.PartialData is not null) throw new Model.Parts.NotHeldException(HistoryMessages.OnlyPart.Detail);
        var stamps = Caches.GetValue(obj, static each => new(each));
        stamps._latestValidTime = now + SkewMax;
        return stamps;
    }

    /// <summary>Returns an entry's time and writer. The time is 0 if it is missing or in the future. Equal writers share one instance.</summary>
    public (long Time, ChangeAuthor By) this[int entry] =>
        WriteOf(entry) is var write && write.Claimed <= _latestValidTime ? (write.Claimed, write.By) : (0, write.By);

    /// <summary>
    /// Returns an entry's writer, time and other history data.
    /// When an undo restores deleted data, the restoring entry has only the placeholder <see cref="Stamp.Shared"/> instead of a writer and
    /// time. For that entry, this method returns the data of the undo entry that follows it.
    /// </summary>
    public Write WriteOf(int entry)
    {
        if (_cache.TryGetValue(entry, out var write)) return write;
        List<int> sameStamp = [entry];
        write = Read(entry);
        while (write.Undo == Stamp.Shared.Mark && write.By.KeyId is null && SuccessorOf(sameStamp[^1]) is var next and > 0)
        {
            write = Read(next) is { Undo: not null } undo ? undo : write with { Undo = null };
            if (write.Undo is not null) sameStamp.Add(next);
        }
        foreach (int each in sameStamp) _cache[each] = write;
        return write;
    }

    /// <summary>
    /// Loads entries into the cache in the order in which they are stored.
    /// The store reads neighbouring entries together, so a random order would repeat that work for each entry.
    /// </summary>
    public void Preload(IEnumerable<int> entries)
    {
        int[] unread = [.. entries.Where(entry => !_cache.ContainsKey(entry))];
        Array.Sort(unread);
        foreach (int entry in unread) _ = this[entry];
    }

    /// <summary>Returns an entry's writer and time as an <see cref="Authorship"/>.</summary>
    public Authorship AuthorshipOf(int entry)
    {
        var (time, by) = this[entry];
        return new(by.Name, by.KeyId, TimeOf(time));
    }

    /// <summary>Converts a Unix time in milliseconds; returns null for 0.</summary>
    public static DateTimeOffset? TimeOf(long time) => time == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(time);

    private Write Read(int entry)
    {
        var payload = _object.Scope.PayloadOf(entry);
        var stamp = (_object.Scope.Parent is null ? Stamp.In(payload) : _object.Scope.StampOf(entry)) ?? default;
        string? key = SignerOf(entry);
        if (!_authors.TryGetValue((stamp.Name, key), out var by))
            _authors.Add((stamp.Name, key), by = new(stamp.Name, KeyId.TryParse(key, out var id) ? id : null));
        return new(stamp.Time, by, int.CreateSaturating(RemovedBy(payload, _object)), stamp.IsUndo ? stamp.Mark : null, by is (null, null) ? stamp.Run : null);
    }

    // Returns the first entry that has this entry as a direct predecessor, or 0 if there is none. It searches only the next few entries in the log.
    private int SuccessorOf(int entry) => Enumerable.Range(entry + 1, Math.Min(ArrivalsBetweenMax, _object.Scope.Log.Count - entry - 1))
        .FirstOrDefault(next => _object.Scope.Log.PrevOf(next).Contains(entry));

    private static long RemovedBy(Literal? operation, ReplicatedObject? target) => operation is not Literal.Map map ? 0 : map.Text("action") switch
    {
        "update" => RemovedBy(map["updatePayload"], ContentHash.TryParse(map.Text("elementHash"), out var id) ? target?.FindNested(id) : null),
        "op" => RemovedBy(map["payload"], null),
        "delete" when RunOperation.TryRead(GuardedObject.WithoutEnvelope(map), "") is RunOperation.Delete(var ranges) =>
            ranges.Sum(range => (long)range.Count) * (target is ReplicatedSequence ? ItemWeight : CharacterWeight),
        "delete" or "remove" or "clear" => (map["fields"] is Literal.Array fields ? fields.Items.Length : 1) * ItemWeight,
        _ => 0,
    };

    // Returns the key id of an entry's author, or null if the object's type does not verify signatures.
    // Without verification, a payload could name any author.
    private string? SignerOf(int entry) => _object switch
    {
        GuardedObject guarded => guarded.AuthorOf(entry),
        ReplicatedSet set => set.Authority?.AuthorOf(entry) ?? set.Scope.Container?.AuthorOf(entry),
        ReplicatedSpace when GroupSpace.Of(_object) is { } group => group.AuthorOf(entry),
        ReplicatedSpace or ReplicatedCapabilities => _object.Scope.PayloadOf(entry).Text(SignedPayload.Author),
        _ => null,
    };

    /// <summary>
    /// The score for removing one item, field or element, which the history uses to detect large removals.
    /// Removing about 13 characters of text scores the same.
    /// </summary>
    public const int ItemWeight = 40;

    private const int CharacterWeight = 3;
    private const int ArrivalsBetweenMax = 64;

    /// <summary>The milliseconds by which a writer's clock may be ahead of the local clock.</summary>
    public const long SkewMax = 5 * 60_000;
}
