using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Dag;

/// <summary>A version of an object in one log: its head entries (tips) by number, and all their ancestors.</summary>
/// <remarks>
/// A <see cref="DagLog"/> creates versions. A version is valid only for that log, and stays valid because a log only grows.
/// Use a <see cref="Position"/> to store or send a version. The tips are distinct and ascending, and a tip may be an ancestor of another tip.
/// Source: docs/protocol/entries.md#versions.
/// </remarks>
[JsonConverter(typeof(DagVersionConverter)), Serializable]
public sealed class DagVersion : ISerializable
{
    private readonly int[]? _tips;
    private readonly HistoryClock? _clock;

    internal DagVersion(int[] tips, HistoryClock clock) => (_tips, _clock) = (tips, clock);

    internal DagVersion(int[] tips, LazyClock clock) => (_tips, Lazy) = (tips, clock);

    internal DagVersion(LazyClock sharedMerges) => Lazy = sharedMerges;

    // A version means nothing outside its log, so a serializer's copy is the empty version.
    private DagVersion(SerializationInfo info, StreamingContext context) : this([], HistoryClock.Empty)
    {
    }

    /// <summary>The version before the first entry.</summary>
    public static readonly DagVersion Empty = new([], HistoryClock.Empty);

    /// <summary>The numbers of the version's head entries, in ascending order.</summary>
    public ReadOnlySpan<int> Tips => _tips ?? Lazy!.Heads;

    /// <summary>True if the version has no entries.</summary>
    internal bool IsEmpty => _tips is [];

    /// <summary>True if <see cref="Tips"/> is computed from <see cref="SharedMerges"/>. No tip is then an ancestor of another.</summary>
    internal bool HasSharedMerges => _tips is null;

    /// <summary>The cached hashes of the tips, or null until they are first requested.</summary>
    internal Position? CachedPosition { get; set; }

    /// <summary>The vector clock that says which entries are in the version's history.</summary>
    /// <remarks>The log may have to compute it, so read it on the thread that queries the log.</remarks>
    public HistoryClock Clock => _clock ?? Lazy!.Value;

    /// <summary>Not null if the clock may be large. The version then does not hold it, because data types keep a version for each of many entries.</summary>
    internal LazyClock? Lazy { get; }

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context)
    {
    }
}
