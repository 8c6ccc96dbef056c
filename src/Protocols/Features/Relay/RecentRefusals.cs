using Hhs.Model.Identity;

namespace Hhs.Protocols.Relay;

/// <summary>A key for which a relay had no room since it started.</summary>
/// <param name="Key">The key.</param>
/// <param name="Limit">The limit of the last refusal.</param>
/// <param name="At">The time of the last refusal.</param>
[EditorBrowsable(Never)] public sealed record RefusedKey(KeyId Key, RelayLimit Limit, DateTimeOffset At);

/// <summary>The keys that a relay has refused last, for its operator. Keys cost nothing, so the oldest ones are forgotten.</summary>
internal sealed class RecentRefusals
{
    private readonly OrderedDictionary<KeyId, RefusedKey> _keys = [];

    /// <summary>The keys, oldest refusal first.</summary>
    public IReadOnlyList<RefusedKey> All => [.. _keys.Values];

    public void Add(RefusedKey refused)
    {
        _keys.Remove(refused.Key);
        if (_keys.Count == KeysMax) _keys.RemoveAt(0);
        _keys.Add(refused.Key, refused);
    }

    internal const int KeysMax = 256;
}
