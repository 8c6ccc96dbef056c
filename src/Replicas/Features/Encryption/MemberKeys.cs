using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>Member keys of a device: the keys by which it reads and writes private objects. The first is the node's own key.</summary>
/// <remarks>
/// In an object a key belongs to one person, and stays out once it was removed. So a device gets another key with a new recovery phrase, and when it was
/// lost and found. Source: docs/protocol/private.md#member-keys.
/// </remarks>
/// <param name="journal">The store of the device; null where only the node's own key counts.</param>
/// <param name="identity">The node's own key.</param>
internal sealed class MemberKeys(IJournal? journal, SecretKey identity)
{
    /// <summary>All keys, the newest last.</summary>
    public IReadOnlyList<MemberSecret> All => [.. Signing().Select(SecretOf)];

    /// <summary>The node's own key.</summary>
    public MemberSecret First => SecretOf(identity);

    /// <summary>Their key ids, the newest last.</summary>
    public IReadOnlyList<KeyId> Ids => [.. Signing().Select(key => key.KeyId)];

    /// <summary>The ids of the keys that a store has beside the node's own one. They take no secret.</summary>
    public static IEnumerable<KeyId> IdsIn(IJournal store) => store.Settings(StoreKeys.Member).Select(kept => IdIn(kept.Key)).OfType<KeyId>();

    /// <summary>Whether a key is one of this device's.</summary>
    public bool Has(KeyId key) => key == identity.KeyId || Ids.Contains(key);

    /// <summary>The secret of a key; null if the key is not this device's.</summary>
    public MemberSecret? Find(KeyId key) => Signing().FirstOrDefault(one => one.KeyId == key) is { } found ? SecretOf(found) : null;

    /// <summary>Makes another key, durably. It is random: a thief may have copied all that the device had.</summary>
    public MemberSecret Add(IRandomSource? random = null)
    {
        var key = SecretKey.Generate(random ?? SystemRandom.Instance);
        var seed = new byte[SecretKey.SeedBytes];
        key.CopySeedTo(seed);
        int number = journal!.Settings(StoreKeys.Member).Count + 1;
        journal.PutSetting(string.Create(CultureInfo.InvariantCulture, $"{StoreKeys.Member}{number:D4} {key.KeyId}"), Hidden(seed, key.KeyId));
        return SecretOf(key);
    }

    private IEnumerable<SecretKey> Signing()
    {
        yield return identity;
        foreach (var (name, hidden) in journal?.Settings(StoreKeys.Member) ?? [])
        {
            if (hidden.Length != SecretKey.SeedBytes || IdIn(name) is not { } id) continue;
            var key = SecretKey.FromSeed(Hidden(hidden.Span, id));
            if (key.KeyId == id) yield return key;   // else the store has come to another identity
        }
    }

    private static KeyId? IdIn(string setting) => KeyId.TryParse(setting.Split(' ')[^1], out var id) ? id : null;

    // The store has no passphrase, and the identity can have one.
    private byte[] Hidden(ReadOnlySpan<byte> seed, KeyId id) => Derivation.Xor(seed, First.Derive("member", id.Hash.ToBytes()));

    private MemberSecret SecretOf(SecretKey key) => Secrets.GetValue(identity, _ => []).GetOrAdd(key.KeyId, _ => new(key));

    // The keys for boxes take a few milliseconds to make, and are the same for all objects.
    private static readonly ConditionalWeakTable<SecretKey, ConcurrentDictionary<KeyId, MemberSecret>> Secrets = [];
}
