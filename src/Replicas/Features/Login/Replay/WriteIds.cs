using Hhs.Model.Types;

namespace Hhs.Actors.Replay;

/// <summary>Gives a write an id that all its replays share: the beginning of the hash of its first entry. A replay carries the id in its nonce.</summary>
/// <remarks>
/// A restored backup of a device recognizes by the id that a write has been replayed before.
/// The id also keeps a replay from getting the hash of a refused entry, when two equal writes were made within one millisecond.
/// </remarks>
internal static class WriteIds
{
    public static string Of(ReplicatedObject source, int entry) =>
        Stamp.In(source.Scope.PayloadOf(entry))?.Prefix is [Marker, ..] id ? id : Marker + source.Scope.Log.HashOf(entry).ToString()[..HashUnits];

    /// <summary>Returns the nonce for the replay of an entry, with the entry's time and author name.</summary>
    public static string NonceFor(ReplicatedObject source, int entry)
    {
        var stamp = Stamp.In(source.Scope.PayloadOf(entry)) ?? new(Time: 0, Mark: "replayed", Name: null);
        return (stamp with { Prefix = Of(source, entry) }).ToNonce();
    }

    private const char Marker = '^';
    private const int HashUnits = 10;
}
