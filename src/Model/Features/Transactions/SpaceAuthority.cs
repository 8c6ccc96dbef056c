using Hhs.Model.Types.Capabilities;

namespace Hhs.Model.Types.Space;

/// <summary>The permissions of a space (a group of objects with transactions). Grants and revokes are stored in the space's own log.</summary>
/// <remarks>
/// A revoke must cancel the writes that are concurrent with it, and the shared log shows which writes those are.
/// In a separate permissions log, a revoke would seem to come after every write, and would cancel none (decision 042).
/// Unlike transactions, grants and revokes are never rolled back. So permissions do not depend on the order of transactions.
/// </remarks>
internal sealed class SpaceAuthority : IPayloadSource
{
    private readonly Literal.Map _create;
    private readonly SpaceEntryReader _reader;
    private readonly DagLog _log;
    private readonly Dictionary<string, List<(int Entry, string Capability)>> _grants = new(StringComparer.Ordinal);

    public SpaceAuthority(ObjectScope space, SpaceEntryReader reader, Literal.Map create)
    {
        (_log, _reader, _create) = (space.Log, reader, create);
        var scope = new ObjectScope(space.Id, space.Log, this, space.Types, NoForeignObjects.Instance);
        Capabilities = (ReplicatedCapabilities)CapabilityType.Ours.Open(scope, create);
    }

    public ReplicatedCapabilities Capabilities { get; }

    public Literal.Map PayloadOf(ContentHash entry) =>
        _log.TryIndex(entry, out int number) && _reader.EntryAt(number) is SpaceEntry.Capability operation ? operation.Payload : _create;

    /// <summary>
    /// Adds a log entry to the index of grants, if it is a grant.
    /// Only the entry's index tags are read, so rebuilding the index after a restart loads no payloads.
    /// </summary>
    public void Append(int entry)
    {
        string? pair = null, capability = null;
        foreach (var tag in _log.TagsOf(entry))
        {
            if (tag.Key == CapabilityTags.Barrier) return;
            if (tag.Key == CapabilityTags.Grants) pair = tag.Value;
            if (tag.Key == CapabilityTags.GrantedCap) capability = tag.Value;
        }
        if (pair is null) return;
        string grantee = pair[(capability!.Length + 1)..];
        if (!_grants.TryGetValue(grantee, out var grants)) _grants.Add(grantee, grants = []);
        grants.Add((entry, capability));
    }

    public bool Has(string keyId, string capability, DagVersion at, DagVersion from) => Capabilities.View(at, from).HasCapability(keyId, capability);

    /// <summary>
    /// Returns the entries in a version's history that grant a capability to the identity.
    /// Grants of capabilities that the identity no longer holds at that version are left out.
    /// </summary>
    public IEnumerable<int> GrantsHeld(string keyId, DagVersion at)
    {
        foreach (var (entry, capability) in _grants.GetValueOrDefault(keyId) ?? [])
        {
            if (_log.Includes(at, entry) && Has(keyId, capability, at, at)) yield return entry;
        }
    }

    /// <summary>Returns the entries in a version that revoke the capability from the identity, or that delete the capability.</summary>
    public IEnumerable<int> BarriersAgainst(string keyId, string capability, DagVersion from) =>
        _log.EntriesBetween(DagVersion.Empty, from, Barrier).Where(entry =>
        {
            var payload = PayloadOf(_log.HashOf(entry));
            return payload.Text("capName") == capability && (payload.Text("action") == "delete-cap" || payload.Text("grantee") == keyId);
        });

    private static readonly TagFilter Barrier = TagFilter.OfKeys(CapabilityTags.Barrier);
}
