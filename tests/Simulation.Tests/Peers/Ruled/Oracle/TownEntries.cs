using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Tests.Types.Sealed;
using Hhs.Model.Types;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>All entries that any peer of the town has ever stored, and the decrypted ones that an honest device has shown.</summary>
internal sealed class TownEntries(Town town)
{
    private readonly Dictionary<ContentHash, (int Number, TownPeer Origin)> _stored = [];
    private readonly Dictionary<ContentHash, TownEntry> _decrypted = [];

    public PrivateOracle Rights { get; private set; } = null!;

    /// <summary>The numbers of the entries that change members, devices or invitations, and take nothing away.</summary>
    public List<int> Grants { get; } = [];

    /// <summary>The entries that take a right, revoke a device, close an invitation or undo an entry.</summary>
    public List<ContentHash> Revocations { get; } = [];

    public TownEntry this[ContentHash hash] => _decrypted[hash];

    /// <summary>Returns the peer that stored an entry first, and so has written it.</summary>
    public TownPeer OriginOf(ContentHash entry) => _stored[entry].Origin;

    /// <summary>Returns an entry's number in <see cref="Rights"/>.</summary>
    public int NumberOf(ContentHash entry) => _stored[entry].Number;

    /// <summary>Records an entry of a peer's encrypted log.</summary>
    public void AddStored(TownPeer peer, LocalObject copy, int entry)
    {
        var header = copy.Replica.Log.HeaderOf(entry);
        if (!_stored.TryAdd(header.Hash, (_stored.Count, peer))) return;
        var payload = copy.Replica.Object!.Scope.PayloadOf(entry);
        if (entry == 0) Rights = new(header.Hash, payload);
        else Rights.Add(header.Hash, payload, header.PrevEntryHashes);
        if (payload["change"] is not Literal.Array changes) return;
        if (changes.Items.ToArray().Any(change => RevokingFields.Any(((Literal.Map)change).Has))) Revocations.Add(header.Hash);
        else Grants.Add(_stored.Count - 1);
    }

    /// <summary>Returns a version of a device's decrypted log, and checks that each entry has the same predecessors as on other devices.</summary>
    public HashSet<TownEntry> VersionOf(ObjectScope contents, DagVersion version) =>
        [.. contents.Log.EntriesBetween(DagVersion.Empty, version).Select(entry => Find(contents, entry))];

    private TownEntry Find(ObjectScope contents, int index)
    {
        var (hash, previous) = (contents.Log.HashOf(index), contents.Log.PrevOf(index).ToArray());
        var before = Array.ConvertAll(previous, entry => _decrypted[contents.Log.HashOf(entry)]);
        if (_decrypted.TryGetValue(hash, out var known))
        {
            if (known.Previous.Length != before.Length || !before.All(known.Previous.Contains)) town.Fail("entries", $"{known} has two histories");
            return known;
        }
        var (number, payload) = (_stored[hash].Number, contents.PayloadOf(index));
        var rank = Rank.Of(payload.Count == 0 ? -1 : 0, town.Id, hash);
        return _decrypted[hash] = new(hash, number, Rights.AuthorOf(number), payload, before, rank);
    }

    private static readonly string[] RevokingFields = ["takes", "strike", "close", "undo"];
}
