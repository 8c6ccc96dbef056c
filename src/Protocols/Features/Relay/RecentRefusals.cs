using Hhs.Model.Identity;

namespace Hhs.Protocols.Relay;

/// <summary>A key whose request a relay has refused because of a quota, since the relay started.</summary>
/// <param name="Key">The refused key id.</param>
/// <param name="Limit">The limit that caused the last refusal.</param>
/// <param name="At">The time of the last refusal.</param>
[EditorBrowsable(Never)] public sealed record RefusedKey(KeyId Key, RelayLimit Limit, DateTimeOffset At);

/// <summary>
/// The keys that a relay has refused most recently, for its operator. The oldest are dropped, because anyone can create any number of keys.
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
