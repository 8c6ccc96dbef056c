using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>The signatures of three entries that give a key a capability in one object. The grantee appends the entries before its first write.</summary>
/// <remarks>
/// The entries descend only from the create entries, so a creator can sign them without reading a log, and always signs the same ones.
/// Such a grant also descends from no other key's grant. If it did, a concurrent revoke of that key would void the key's earlier writes.
/// Source: docs/protocol/login.md#deferred-grants.
/// </remarks>
internal sealed record DeferredGrant(string IdentitySignature, string GrantSignature, string AdvanceSignature)
{
    /// <summary>Signs the entries.</summary>
    public static DeferredGrant Sign(GrantTerms terms, SecretKey creator)
    {
        var (identity, grant, advance) = Build(terms, creator.KeyId, (_, message) => Convert.ToBase64String(creator.Sign(message())));
        return new(SignatureOf(identity), SignatureOf(grant), SignatureOf(advance));

        static string SignatureOf(Entry entry) => ((Literal.Map)entry.Payload).Text(SignedPayload.Signature)!;
    }

    /// <summary>Builds the entries. Their signatures are verified when they are appended.</summary>
    public GrantEntries ToEntries(GrantTerms terms, KeyId creator)
    {
        string[] signatures = [IdentitySignature, GrantSignature, AdvanceSignature];
        return Build(terms, creator, (index, _) => signatures[index]);
    }

    private static GrantEntries Build(GrantTerms terms, KeyId creator, Func<int, Func<byte[]>, string> getSignature)
    {
        var (permissions, permissionsType) = (terms.Permissions, CapabilityType.Ours.TypeId);
        var grantPayload = CapabilityPayloads.Grant($"{terms.Grantee.KeyId}", terms.Capability, [permissions]);
        var identity = Make(0, CapabilityPayloads.AddIdentity(terms.Grantee), permissions, permissionsType, previous: permissions);
        var grant = Make(1, grantPayload, permissions, permissionsType, previous: identity.Hash);
        var advance = Make(2, CapabilityPayloads.RefAdvance(permissions, Position.Of(grant.Hash)), terms.Object, terms.TypeId, previous: terms.Object);
        return new(identity, grant, advance);

        Entry Make(int index, Literal.Map operation, ContentHash objectId, string typeId, ContentHash previous)
        {
            var (authored, position) = (operation.With(SignedPayload.Author, $"{creator}"), Position.Of(previous));
            string signature = getSignature(index, () => BoundSignature.MessageOf(authored, objectId, typeId, position));
            return Entry.Make(authored.With(SignedPayload.Signature, signature), position);
        }
    }
}

/// <summary>The subject of a <see cref="DeferredGrant"/>.</summary>
/// <param name="Object">The id of the protected object.</param>
/// <param name="TypeId">The type of that object.</param>
/// <param name="Permissions">The id of its capability object.</param>
/// <param name="Grantee">The key that gets the capability.</param>
/// <param name="Capability">The name of an initial capability.</param>
internal sealed record GrantTerms(ContentHash Object, string TypeId, ContentHash Permissions, PublicKey Grantee, string Capability);

/// <summary>The entries of a <see cref="DeferredGrant"/>. The first two belong to the capability object, and the third to the protected object.</summary>
internal sealed record GrantEntries(Entry Identity, Entry Grant, Entry Advance);
