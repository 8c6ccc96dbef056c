using System.Runtime.CompilerServices;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Writers and times of an object's entries, each read from its payload once.</summary>
/// <remarks>An editor asks for authors after each change, and a private object's payloads are costly to read. It lives while the object is awake.</remarks>
internal sealed class EntryStamps
{
    private static readonly ConditionalWeakTable<ReplicatedObject, EntryStamps> Kept = [];

    private readonly ReplicatedObject _object;
    private readonly Dictionary<int, (long Time, ChangeAuthor By)> _read = [];
    private readonly Dictionary<(string? Name, string? Key), ChangeAuthor> _authors = [];
    private long _latest;

    private EntryStamps(ReplicatedObject obj) => _object = obj;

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
    public (long Time, ChangeAuthor By) this[int entry]
    {
        get
        {
            if (!_read.TryGetValue(entry, out var read)) _read.Add(entry, read = Read(entry));
            return read.Time <= _latest ? read : (0, read.By);
        }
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

    private (long, ChangeAuthor) Read(int entry)
    {
        var stamp = _object.Scope.StampOf(entry) ?? default;
        string? key = SignerOf(entry);
        if (!_authors.TryGetValue((stamp.Name, key), out var by))
            _authors.Add((stamp.Name, key), by = new(stamp.Name, KeyId.TryParse(key, out var id) ? id : null));
        return (stamp.Time, by);
    }

    // Only where the type has checked the signature: elsewhere a payload can name any author.
    private string? SignerOf(int entry) => _object switch
    {
        GuardedObject ours => ours.AuthorOf(entry),
        ReplicatedSet set => set.Authority?.AuthorOf(entry) ?? set.Scope.Container?.AuthorOf(entry),
        ReplicatedSpace or ReplicatedCapabilities => _object.Scope.PayloadOf(entry).Text(SignedPayload.Author),
        _ => null,
    };

    private const long SkewMax = 5 * 60_000;   // ms by which a writer's clock may be ahead of ours
}
