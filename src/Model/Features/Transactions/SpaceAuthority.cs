using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>The permissions of a space. Grants and revokes are stored in the space's own log.</summary>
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
    // For each entry, an early entry of its history that knows the same changes of rights. Entries with the same base share their answers.
    private readonly List<int> _bases = [];
    private readonly Dictionary<(string KeyId, int Base), long> _seniorities = [];
    private readonly RightsGroups _groups;
    private Dictionary<(string KeyId, string Capability, (int, int) Group), bool> _answers = [];
    private DagVersion? _answersFrom;

    public SpaceAuthority(ObjectScope space, SpaceEntryReader reader, Literal.Map create)
    {
        (_log, _reader, _create) = (space.Log, reader, create);
        _groups = new(_log);
        var scope = new ObjectScope(space.Id, space.Log, this, space.Types, NoForeignObjects.Instance);
        Capabilities = (ReplicatedCapabilities)CapabilityType.Ours.Open(scope, create);
    }

    public ReplicatedCapabilities Capabilities { get; }

    public Literal.Map PayloadOf(ContentHash entry) =>
        _log.TryIndex(entry, out int number) && _reader.EntryAt(number) is SpaceEntry.Capability operation ? operation.Payload : _create;

    /// <summary>
    /// Indexes the next entry of the log.
    /// Only the entry's index tags are read, so rebuilding the index after a restart loads no payloads.
    /// </summary>
    public void Append(int entry)
    {
        var tags = _log.TagsOf(entry);
        bool changesRights = tags.Any(tag => tag.Key is CapabilityTags.Barrier or CapabilityTags.Creates or CapabilityTags.Grants);
        _bases.Add(changesRights ? entry : BaseOf(_log.PrevOf(entry)) ?? entry);
        bool isRevoke = tags.Any(tag => tag.Key == CapabilityTags.Barrier);
        _groups.Append(entry, changesRights, isRevoke);
        if (isRevoke)
        {
            _answersFrom = null;
            return;
        }
        string? pair = null, capability = null;
        foreach (var tag in tags)
        {
            if (tag.Key == CapabilityTags.Grants) pair = tag.Value;
            if (tag.Key == CapabilityTags.GrantedCap) capability = tag.Value;
        }
        if (pair is null) return;
        string grantee = pair[(capability!.Length + 1)..];
        if (!_grants.TryGetValue(grantee, out var grants)) _grants.Add(grantee, grants = []);
        grants.Add((entry, capability));
    }

    public bool Has(string keyId, string capability, DagVersion at, DagVersion from)
    {
        if (at == from || at.Tips is not [int entry]) return Judge(keyId, capability, at, from);
        if (from != _answersFrom) (_answersFrom, _answers) = (from, []);
        var question = (keyId, capability, _groups.GroupOf(entry));
        if (!_answers.TryGetValue(question, out bool holds)) _answers.Add(question, holds = Judge(keyId, capability, at, from));
        return holds;
    }

    private bool Judge(string keyId, string capability, DagVersion at, DagVersion from)
    {
        // A revoke outside the history can be concurrent with a version, although it follows the version's base.
        bool knowsAllRevokes = at == from || _log.EntriesBetween(at, from, Barrier).Count == 0;
        return Capabilities.View(knowsAllRevokes ? BaseVersionOf(at) : at, BaseVersionOf(from)).HasCapability(keyId, capability);
    }

    /// <summary>Returns the size of the shortest history among the grants to an identity, of the capabilities that it holds at a version.</summary>
    public long SeniorityOf(string keyId, DagVersion at)
    {
        if (BaseOf(at.Tips) is not { } shared) return FindSeniority(keyId, at);
        if (!_seniorities.TryGetValue((keyId, shared), out long seniority)) _seniorities.Add((keyId, shared), seniority = FindSeniority(keyId, at));
        return seniority;
    }

    /// <summary>Returns the entries in a version that revoke the capability from the identity, or that delete the capability.</summary>
    public IEnumerable<int> BarriersAgainst(string keyId, string capability, DagVersion from) =>
        _log.EntriesBetween(DagVersion.Empty, from, Barrier).Where(entry =>
        {
            var payload = PayloadOf(_log.HashOf(entry));
            return payload.Text("capName") == capability && (payload.Text("action") == "delete-cap" || payload.Text("grantee") == keyId);
        });

    private long FindSeniority(string keyId, DagVersion at)
    {
        var known = (_grants.GetValueOrDefault(keyId) ?? []).Where(grant => _log.Includes(at, grant.Entry));
        var held = known.GroupBy(grant => grant.Capability, grant => grant.Entry).Where(grants => Has(keyId, grants.Key, at, at));
        return held.SelectMany(grants => grants).Select(_log.HistorySizeOf).DefaultIfEmpty(Rank.NoSeniority).Min();
    }

    private DagVersion BaseVersionOf(DagVersion version) => BaseOf(version.Tips) is { } shared ? _log.VersionOf(shared) : version;

    // Returns the base that all entries have, or null.
    private int? BaseOf(ReadOnlySpan<int> entries)
    {
        foreach (int entry in entries)
        {
            if (entry >= _bases.Count || _bases[entry] != _bases[entries[0]]) return null;
        }
        return entries.IsEmpty ? null : _bases[entries[0]];
    }

    private static readonly TagFilter Barrier = TagFilter.OfKeys(CapabilityTags.Barrier);
}
