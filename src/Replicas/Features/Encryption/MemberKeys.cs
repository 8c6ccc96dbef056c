using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The keys with which a device reads and writes private objects. The first is the node's own key.</summary>
/// <remarks>
/// Within an object, a key stays tied to one user, and a removed key can never be added again. So a device needs a new key when its recovery phrase
/// (which identifies the user) changes, and when it is added again after being revoked as lost. Source: docs/protocol/private.md#member-keys.
/// </remarks>
/// <param name="journal">The device's store, or null to use only the node's own key.</param>
/// <param name="identity">The node's own key.</param>
internal sealed class MemberKeys(IJournal? journal, SecretKey identity)
{
    /// <summary>All keys, the newest last.</summary>
    public IReadOnlyList<MemberSecret> All => [.. SigningKeys().Select(SecretOf)];

    /// <summary>The node's own key.</summary>
    public MemberSecret First => SecretOf(identity);

    /// <summary>The ids of all keys, the newest last.</summary>
    public IReadOnlyList<KeyId> Ids => [.. SigningKeys().Select(key => key.KeyId)];

    /// <summary>Returns the ids of a store's additional member keys, without the node's own key. Reading them needs no secret.</summary>
    public static IEnumerable<KeyId> IdsIn(IJournal store) => store.Settings(StoreKeys.Member).Select(setting => IdIn(setting.Key)).OfType<KeyId>();

    /// <summary>Returns true if the key belongs to this device.</summary>
    public bool Has(KeyId key) => key == identity.KeyId || Ids.Contains(key);

    /// <summary>Returns the secret of a key, or null if the key does not belong to this device.</summary>
    public MemberSecret? Find(KeyId key) => SigningKeys().FirstOrDefault(candidate => candidate.KeyId == key) is { } found ? SecretOf(found) : null;

    /// <summary>
    /// Creates and stores a new key for this device.
    /// The key is random, not derived from an existing secret, because a thief may have copied the existing secrets and could derive it too.
    /// </summary>
    public MemberSecret Add(IRandomSource? random = null)
    {
        var key = SecretKey.Generate(random ?? SystemRandom.Instance);
        var seed = new byte[SecretKey.SeedBytes];
        key.CopySeedTo(seed);
        int number = journal!.Settings(StoreKeys.Member).Count + 1;
        journal.PutSetting(string.Create(CultureInfo.InvariantCulture, $"{StoreKeys.Member}{number:D4} {key.KeyId}"), Mask(seed, key.KeyId));
        return SecretOf(key);
    }

    private IEnumerable<SecretKey> SigningKeys()
    {
        yield return identity;
        foreach (var (name, masked) in journal?.Settings(StoreKeys.Member) ?? [])
        {
            if (masked.Length != SecretKey.SeedBytes || IdIn(name) is not { } id) continue;
            var key = SecretKey.FromSeed(Mask(masked.Span, id));
            // A mismatch means that the stored seed was encrypted with another node key, so the key is not this device's.
            if (key.KeyId == id) yield return key;
        }
    }

    private static KeyId? IdIn(string setting) => KeyId.TryParse(setting.Split(' ')[^1], out var id) ? id : null;

    // Encrypts or decrypts a key's seed with the node's key.
    // The store itself has no passphrase, but the node's key can have one, which then protects the stored seed too.
    private byte[] Mask(ReadOnlySpan<byte> seed, KeyId id) => KeyDerivation.Xor(seed, First.Derive("member", id.Hash.ToBytes()));

    private MemberSecret SecretOf(SecretKey key) => Secrets.GetValue(identity, _ => []).GetOrAdd(key.KeyId, _ => new(key));

    // The secrets are cached, because deriving their encryption keys takes a few milliseconds, and all objects use the same keys.
    private static readonly ConditionalWeakTable<SecretKey, ConcurrentDictionary<KeyId, MemberSecret>> Secrets = [];
}
