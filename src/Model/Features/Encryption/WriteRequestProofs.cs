namespace Hhs.Model;

/// <summary>Creates and verifies the requests with which a reader proves that she has an invitation to write.</summary>
/// <remarks>
/// A request asks for keys that cannot exist. Their names carry the invitation's id and signature. Source: docs/protocol/private.md#asking-to-write.
/// </remarks>
internal sealed class WriteRequestProofs(PrivateObject obj)
{
    private readonly Dictionary<(int Entry, string Link), bool> _isSigned = [];

    /// <summary>Returns the names that a device must request.</summary>
    public IReadOnlyList<ContentHash> Create(string device, SecretKey link)
    {
        byte[] signature = Convert.FromBase64String(SignedStatement.Sign(Statement(device), Protocol, link));
        return [Name, link.KeyId.Hash, .. signature.Chunk(ContentHash.SizeBytes).Select(half => ContentHash.FromDigest(half))];
    }

    /// <summary>Returns the requests that an invitation has signed, in the history of a version. Each signature is verified once.</summary>
    public IReadOnlyList<int> SignedBy(AccessChange.OpenLink link, DagVersion at) =>
        [.. obj.EntriesTagged(at, PrivateTags.RequestedEpoch, link.Id).Where(entry => IsSigned(entry, link))];

    private bool IsSigned(int entry, AccessChange.OpenLink link)
    {
        if (_isSigned.TryGetValue((entry, link.Id), out bool known)) return known;
        return _isSigned[(entry, link.Id)] = Verify(obj.EntryAt(entry), link);
    }

    private bool Verify(PrivateEntry entry, AccessChange.OpenLink link)
    {
        if (entry.Needs is not [var name, _, var first, var second] || name != Name) return false;
        string signature = Convert.ToBase64String([.. first.ToBytes(), .. second.ToBytes()]);
        return SignedStatement.IsSigned(Statement(entry.Author), Protocol, signature, link.Link);
    }

    private Literal.Map Statement(string device) => Literal.Map.Of(("device", device), ("object", obj.Id.ToString()));

    private const string Protocol = "hhs-actors/write/v1";
    private static readonly ContentHash Name = ContentHash.Of("hhs-actors/write/v1"u8);
}
