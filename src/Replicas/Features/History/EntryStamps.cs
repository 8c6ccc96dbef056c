using System.Runtime.CompilerServices;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Writers and times of an object's entries, each read from its payload once.</summary>
/// <remarks>An editor asks for authors after each change, and a private object's payloads are costly to read. It lives while the object is awake.</remarks>
internal sealed class EntryStamps
{
    private static readonly ConditionalWeakTable<ReplicatedObject, EntryStamps> Kept = [];

    private readonly ReplicatedObject _object;
    private readonly Dictionary<int, Write> _read = [];
    private readonly Dictionary<(string? Name, string? Key), ChangeAuthor> _authors = [];
    private long _latest;

    private EntryStamps(ReplicatedObject obj) => _object = obj;

    /// <summary>An entry as the history sees it.</summary>
    /// <param name="Claimed">Its time, also where that is yet to come; 0 where it is not told.</param>
    /// <param name="By">Its writer.</param>
    /// <param name="Removed">How much it removes: see <see cref="ItemWeight"/>.</param>
    /// <param name="Undo">The mark of the revert or restore that it is a part of; null for none.</param>
    public readonly record struct Write(long Claimed, ChangeAuthor By, int Removed, string? Undo);

    /// <summary>Those of an object. Use them before you ask at another time.</summary>
    /// <param name="obj">The object.</param>
    /// <param name="now">Milliseconds since 1970: later stamps are not believed.</param>
    /// <exception cref="Model.Parts.NotHeldException">Only a part of the object is here.</exception>
    public static EntryStamps Of(ReplicatedObject obj, long now)
    {
        if (obj.Scope.Held is not null) throw new Model.Parts.NotHeldException(HistoryMessages.OnlyPart.Detail);
        var stamps = Kept.GetValue(obj, static each => new(each));
        stamps._latest = now + SkewMax;
        return stamps;
    }

    /// <summary>Writer and time of an entry. The time is 0 where it is not told, or yet to come. Equal writers are one object.</summary>
    public (long Time, ChangeAuthor By) this[int entry] => WriteOf(entry) is var write && write.Claimed <= _latest ? (write.Claimed, write.By) : (0, write.By);

    /// <summary>All that the history needs of an entry. One with <see cref="Stamp.Shared"/> has the stamp of the undo that follows it.</summary>
    public Write WriteOf(int entry)
    {
        if (_read.TryGetValue(entry, out var write)) return write;
        List<int> alike = [entry];
        write = Read(entry);
        while (write.Undo == Stamp.Shared.Mark && write.By.KeyId is null && NextAfter(alike[^1]) is var next and > 0)
        {
            write = Read(next) is { Undo: not null } undo ? undo : write with { Undo = null };
            if (write.Undo is not null) alike.Add(next);
        }
        foreach (int each in alike) _read[each] = write;
        return write;
    }

    /// <summary>Reads entries ahead, in the order in which they were stored: in any other, each costs as much as its neighbours together.</summary>
    public void ReadAll(IEnumerable<int> entries)
    {
        int[] unread = [.. entries.Where(entry => !_read.ContainsKey(entry))];
        Array.Sort(unread);
        foreach (int entry in unread) _ = this[entry];
    }

    /// <summary>The same as the answer to who wrote an item.</summary>
    public Authorship AuthorshipOf(int entry)
    {
        var (time, by) = this[entry];
        return new(by.Name, by.KeyId, TimeOf(time));
    }

    /// <summary>Milliseconds since 1970 as a time; null for 0.</summary>
    public static DateTimeOffset? TimeOf(long time) => time == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(time);

    private Write Read(int entry)
    {
        var payload = _object.Scope.PayloadOf(entry);
        var stamp = (_object.Scope.Parent is null ? Stamp.In(payload) : _object.Scope.StampOf(entry)) ?? default;
        string? key = SignerOf(entry);
        if (!_authors.TryGetValue((stamp.Name, key), out var by))
            _authors.Add((stamp.Name, key), by = new(stamp.Name, KeyId.TryParse(key, out var id) ? id : null));
        return new(stamp.Time, by, int.CreateSaturating(RemovedBy(payload, _object)), stamp.IsOfUndo ? stamp.Mark : null);
    }

    // The first entry that stands on another; 0 for none.
    private int NextAfter(int entry) => Enumerable.Range(entry + 1, Math.Min(ArrivalsBetweenMax, _object.Scope.Log.Count - entry - 1))
        .FirstOrDefault(next => _object.Scope.Log.PrevOf(next).Contains(entry));

    private static long RemovedBy(Literal? operation, ReplicatedObject? target) => operation is not Literal.Map map ? 0 : map.Text("action") switch
    {
        "update" => RemovedBy(map["updatePayload"], ContentHash.TryParse(map.Text("elementHash"), out var id) ? target?.Nested(id) : null),
        "op" => RemovedBy(map["payload"], null),
        "delete" when RunOperation.TryRead(GuardedObject.Bare(map), "") is RunOperation.Delete(var ranges) =>
            ranges.Sum(range => (long)range.Count) * (target is ReplicatedSequence ? ItemWeight : CharacterWeight),
        "delete" or "remove" or "clear" => (map["fields"] is Literal.Array fields ? fields.Items.Length : 1) * ItemWeight,
        _ => 0,
    };

    // Only where the type has checked the signature: elsewhere a payload can name any author.
    private string? SignerOf(int entry) => _object switch
    {
        GuardedObject ours => ours.AuthorOf(entry),
        ReplicatedSet set => set.Authority?.AuthorOf(entry) ?? set.Scope.Container?.AuthorOf(entry),
        ReplicatedSpace or ReplicatedCapabilities => _object.Scope.PayloadOf(entry).Text(SignedPayload.Author),
        _ => null,
    };

    /// <summary>Weight of a removed item, field or element: about that of 13 characters.</summary>
    public const int ItemWeight = 40;

    private const int CharacterWeight = 3;
    private const int ArrivalsBetweenMax = 64;
    private const long SkewMax = 5 * 60_000;   // ms by which a writer's clock may be ahead of ours
}
