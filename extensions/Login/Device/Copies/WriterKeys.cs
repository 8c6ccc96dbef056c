using System.Text;

namespace Hhs.Login;

/// <summary>This device's signing keys for one collection. The first is the device's own key, and the later ones are derived from it.</summary>
internal sealed class WriterKeys(string name, SecretKey deviceKey)
{
    private readonly List<SecretKey> _keys = [deviceKey];
    private readonly List<string> _ids = [$"{deviceKey.KeyId}"];

    /// <summary>The ids of all keys, oldest first.</summary>
    public IReadOnlyList<string> Ids => _ids;

    /// <summary>The newest key. The server no longer accepts the earlier ones.</summary>
    public SecretKey Current => _keys[^1];

    /// <summary>The number of keys before <see cref="Current"/> whose writes still have to be replayed.</summary>
    public int ReplacedCount { get; private set; }

    /// <summary>The key that signs new writes. Until the replay, that is the old key, so that the replay keeps all writes in order.</summary>
    public SecretKey Signing => _keys[^(ReplacedCount + 1)];

    /// <summary>The keys whose writes still have to be replayed.</summary>
    public IEnumerable<SecretKey> Replaced => _keys.SkipLast(1).TakeLast(ReplacedCount);

    /// <summary>Switches to the next key.</summary>
    /// <param name="mayReplay">Whether the user has kept the right to write. If not, all writes that wait for a replay are rejected.</param>
    public void Retire(bool mayReplay)
    {
        _keys.Add(SecretKey.FromSeed(new MemberSecret(deviceKey).Derive("writer", Encoding.UTF8.GetBytes($"{_keys.Count} {name}"))));
        _ids.Add($"{Current.KeyId}");
        ReplacedCount = mayReplay ? ReplacedCount + 1 : 0;
    }

    /// <summary>Makes all earlier keys former ones, because their writes are replayed, or may no longer be replayed.</summary>
    public void EndReplay() => ReplacedCount = 0;

    /// <summary>Derives the keys that a stored state has.</summary>
    public void Load(int count, int replacedCount)
    {
        while (_keys.Count < count) Retire(mayReplay: false);
        ReplacedCount = replacedCount;
    }

    public KeyRole RoleOf(string? author)
    {
        int index = _ids.LastIndexOf(author ?? "");
        if (index < 0) return KeyRole.Foreign;
        int age = _ids.Count - 1 - index;
        if (age == 0) return KeyRole.Current;
        return age <= ReplacedCount ? KeyRole.Replaced : KeyRole.Former;
    }
}
