using System.Text;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>Builds the state collections of a capability object: its identities, capabilities and holders.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class CapabilityCollections
{
    public static IEnumerable<StateCollection> Of(ReplicatedCapabilities caps, DagVersion at)
    {
        var view = caps.View(at);
        yield return new(StateNames.Identities, IsKeyed: true, () => FindAll(view.Identities().Select(KeyOfName), Identity))
        {
            ChangedKeysSince = before => Touched(before).Identities.Select(KeyOfName),
            Find = Identity,
        };
        yield return new(StateNames.Capabilities, IsKeyed: true, () => FindAll(Names().Select(KeyOfName), Capability))
        {
            ChangedKeysSince = before => Touched(before).Capabilities.Select(KeyOfName),
            Find = Capability,
        };
        yield return new(StateNames.Holders, IsKeyed: true, () => FindAll(Pairs().Select(KeyOfHolder), Holder))
        {
            ChangedKeysSince = before => Touched(before).Holders.Where(IsPair).Select(KeyOfHolder),
            Find = Holder,
        };

        (SortedSet<string> Identities, SortedSet<string> Capabilities, SortedSet<(string CapName, string KeyId)> Holders) Touched(DagVersion before) =>
            CapabilityDelta.Touched(caps, before, at);

        IEnumerable<string> Names() => view.Capabilities().Where(CollectionItems.IsKey);

        IEnumerable<(string CapName, string KeyId)> Pairs() => Names().SelectMany(name => view.Holders(name).Select(keyId => (name, keyId))).Where(IsPair);

        StateItem? Identity(ReadOnlyMemory<byte> key)
        {
            string id = Encoding.UTF8.GetString(key.Span);
            if (caps.IsCreator(id) || !view.IsIdentity(id)) return null;
            return caps.TryGetKey(id, out var known) ? new(key, CanonicalJson.Write(known.ToBase64())) : null;
        }

        StateItem? Capability(ReadOnlyMemory<byte> key)
        {
            string name = Encoding.UTF8.GetString(key.Span);
            var origins = view.SurvivingOrigins(name);
            return origins.Count == 0 ? null : new(key, CanonicalJson.Write(new Literal.Array(
                Texts(origins.Select(origin => origin.ToString())), Texts(view.ManagedBy(name).Distinct().Order(StringComparer.Ordinal)))));
        }

        StateItem? Holder(ReadOnlyMemory<byte> key)
        {
            if (key.Length <= ContentHash.TextLength) return null;
            string keyId = Encoding.UTF8.GetString(key.Span[^ContentHash.TextLength..]);
            string name = Encoding.UTF8.GetString(key.Span[..^(ContentHash.TextLength + 1)]);
            return !caps.IsCreator(keyId) && view.HasCapability(keyId, name) ? new(key, "true"u8.ToArray()) : null;
        }
    }

    private static IEnumerable<StateItem> FindAll(IEnumerable<ReadOnlyMemory<byte>> keys, Func<ReadOnlyMemory<byte>, StateItem?> find) =>
        keys.Select(find).OfType<StateItem>();

    private static ReadOnlyMemory<byte> KeyOfName(string name) => CollectionItems.KeyOf(name);

    private static ReadOnlyMemory<byte> KeyOfHolder((string CapName, string KeyId) pair) => CollectionItems.KeyOf($"{pair.CapName}\0{pair.KeyId}");

    // Returns true if the grantee is a valid key id. In the TypeScript implementation, a revoke can name any text as its grantee.
    // Snapshots leave such grantees out.
    private static bool IsPair((string CapName, string KeyId) pair) => KeyId.TryParse(pair.KeyId, out _);

    private static Literal.Array Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (Literal)text)]);
}
