using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>A key id whose request the relay has refused because of a quota. Refusals are not kept across restarts.</summary>
/// <param name="Key">The refused key id.</param>
/// <param name="Limit">The limit that caused the last refusal.</param>
/// <param name="At">The time of the last refusal.</param>
internal sealed record RefusedKey(KeyId Key, RelayLimit Limit, DateTimeOffset At);

/// <summary>
/// The keys that a relay has refused most recently, listed for its operator.
/// The list is bounded and drops the oldest, because anyone can create any number of keys.
/// </summary>
internal sealed class RecentRefusals
{
    private readonly OrderedDictionary<KeyId, RefusedKey> _keys = [];

    /// <summary>The refused keys, oldest refusal first.</summary>
    public IReadOnlyList<RefusedKey> All => [.. _keys.Values];

    public void Add(RefusedKey refused)
    {
        _keys.Remove(refused.Key);
        if (_keys.Count == KeysMax) _keys.RemoveAt(0);
        _keys.Add(refused.Key, refused);
    }

    internal const int KeysMax = 256;
}
