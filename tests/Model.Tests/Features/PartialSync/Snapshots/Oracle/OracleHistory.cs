using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>All entries of an object, from which docs/protocol/states.md says what any version holds.</summary>
/// <remarks>
/// Whether a capability is held, and what becomes of the entries of a space, the object's own views are asked, which have oracles of their own.
/// </remarks>
internal sealed class OracleHistory
{
    private readonly OracleGraph _graph = new();
    private readonly List<ContentHash> _order = [];
    private readonly ContentHash _id;
    private readonly Literal.Map _create;
    private readonly ReplicatedObject _object;
    private readonly ReplicatedCapabilities? _authority;

    /// <param name="entries">The entries, each after its predecessors.</param>
    /// <param name="obj">The object on a log with all of them, for its views alone.</param>
    public OracleHistory(IEnumerable<Entry> entries, ReplicatedObject obj)
    {
        foreach (var entry in entries)
        {
            _graph.Add(SpaceHistories.PlainOf(entry));
            _order.Add(entry.Hash);
        }
        (_id, _object) = (_order[0], obj);
        _create = _graph[_id].Payload;
        if (_create.Text("capabilityRef") is { } reference && obj.Scope.Foreign.TryGet(ContentHash.Parse(reference), out var authority)) _authority = (ReplicatedCapabilities)authority;
    }

    /// <summary>The version of some entries and all below them.</summary>
    public OracleHead HeadAt(IEnumerable<ContentHash> tips)
    {
        var version = _graph.HistoryOf(tips);
        ContentHash[] cover = [.. _graph.Maximal(version)];
        var collections = new OracleCollections();
        switch (_create.Text("type"))
        {
            case "hhs/cap_v1" or "hhs-actors/cap_v1":
                PutCapabilities((ReplicatedCapabilities)_object, _order.Where(version.Contains).Select(e => _graph[e].Payload), cover, "", collections);
                break;
            case SpaceWriter.TypeId:
                PutSpace((ReplicatedSpace)_object, cover, collections);
                break;
            default:
                OracleTypes.Put(new(_graph, [.. _order.Where(version.Contains).Select(e => OperationOf(e, version))]), "", collections);
                break;
        }
        if (_authority is not null)
            collections.Put("authority", new([], new Literal.Array([.. Texts(TipsThatCount(version))])));
        return new(_id, _create.Text("type")!, [.. cover.Order()], version.Count, collections);
    }

    private OracleOperation OperationOf(ContentHash hash, HashSet<ContentHash> version)
    {
        var entry = _graph[hash];
        return new(hash, hash, entry.Author, entry.Payload, Counts: _authority is null || IsAllowed(entry, version));
    }

    // docs/protocol/capabilities.md#authority-of-other-objects.
    private bool IsAllowed(OracleEntry entry, HashSet<ContentHash> version)
    {
        if ((_create["capRequirements"] as Literal.Map)?.Text(entry.Action) is not { } capability || entry.Hash == _id) return true;
        var known = version.Where(e => e == entry.Hash || !_graph.IsBefore(entry.Hash, e)).ToHashSet();
        var own = Advances(_graph.HistoryOf([entry.Hash]));
        var beside = Advances([.. known.Where(e => _graph.AreConcurrent(e, entry.Hash))]);
        return _authority!.View(VersionOf(_authority, [.. own, .. beside]), VersionOf(_authority, TipsThatCount(version))).HasCapability(entry.Author, capability);
    }

    // What made the capability object counts until something else is said.
    private List<ContentHash> TipsThatCount(HashSet<ContentHash> version) => [.. Advances(version).DefaultIfEmpty(_authority!.Id).Distinct().Order()];

    // What the latest ref-advances among some entries name.
    private IEnumerable<ContentHash> Advances(IReadOnlyCollection<ContentHash> entries) =>
        _graph.Maximal([.. entries.Where(e => _graph[e].Action == "ref-advance")])
            .SelectMany(e => ((Literal.Map)_graph[e].Payload["refVersion"]!).Entries.ToArray()).Select(tip => ContentHash.Parse(tip.Key));

    private static DagVersion VersionOf(ReplicatedObject obj, IEnumerable<ContentHash> tips)
    {
        var log = obj.Scope.Log;
        var version = log.VersionOf([.. tips.DefaultIfEmpty(obj.Id).Distinct().Select(tip => log.TryIndex(tip, out int entry) ? entry : throw new InvalidOperationException("no such entry"))]);
        // In the original's type whether a revoke is beside what an entry knew depends on all that it names; in ours what others reach adds nothing.
        return obj is ReplicatedCapabilities { Type.IsOurs: true } ? log.MinimalCover(version) : version;
    }

    private static void PutCapabilities(ReplicatedCapabilities obj, IEnumerable<Literal.Map> operations, ContentHash[] tips, string prefix, OracleCollections into)
    {
        var all = operations.ToList();
        var view = obj.View(VersionOf(obj, tips));
        foreach (var enrolled in all.Where(o => o.Text("action") == "add-identity").DistinctBy(o => o.Text("keyId")).Where(o => !obj.IsCreator(o.Text("keyId")!)))
            into.Put(prefix + "identities", new(Encoding.UTF8.GetBytes(enrolled.Text("keyId")!), KeyOf(enrolled).ToBase64()));
        var initial = (all[0]["initialCaps"] as Literal.Map ?? Literal.Map.Empty).Entries.ToArray().Select(c => c.Key);
        foreach (string name in initial.Concat(all.Where(o => o.Text("action") == "create-cap").Select(o => o.Text("capName")!)).Distinct().Where(view.Exists))
        {
            into.Put(prefix + "capabilities", new(Encoding.UTF8.GetBytes(name), new Literal.Array(
                new Literal.Array([.. Texts(view.SurvivingOrigins(name).Order())]),
                new Literal.Array([.. view.ManagedBy(name).Distinct().Order(StringComparer.Ordinal).Select(m => (Literal)m)]))));
            foreach (string who in all.Where(o => o.Text("action") == "grant" && o.Text("capName") == name).Select(o => o.Text("grantee")!).Distinct())
            {
                if (!obj.IsCreator(who) && view.HasCapability(who, name))
                    into.Put(prefix + "holders", new([.. Encoding.UTF8.GetBytes(name), 0, .. Encoding.UTF8.GetBytes(who)], true));
            }
        }
    }

    // The order and the verdicts are the settlement's; what the live operations come to is not.
    private void PutSpace(ReplicatedSpace space, ContentHash[] tips, OracleCollections into)
    {
        var settled = space.Settle(VersionOf(space, tips));
        var members = new Dictionary<string, List<OracleOperation>>();
        var answered = new HashSet<string>();
        foreach (var entry in settled.Order.Select(e => _graph[e]).Where(e => settled.VerdictOf(e.Hash)!.IsLive))
        {
            switch (entry.Action)
            {
                case "member":
                    members.Add(entry.Hash.ToString(), [new(entry.Hash, entry.Hash, entry.Author, (Literal.Map)entry.Payload["create"]!)]);
                    into.Put("members", new(null, new Literal.Array(entry.Hash.ToString(), entry.Payload["name"]!, entry.Payload["create"]!)));
                    break;
                case "op" when !OracleAuthority.IsOperation(entry):
                    members[entry.Payload.Text("member")!].Add(new(entry.Hash, entry.Hash, entry.Author, (Literal.Map)entry.Payload["payload"]!));
                    break;
                case "transact":
                    Apply(entry, entry);
                    break;
                case "resolve":
                    answered.Add(entry.Payload.Text("transaction")!);
                    if (entry.Payload.Text("how") == "retry") Apply(entry, _graph[ContentHash.Parse(entry.Payload.Text("transaction"))]);
                    break;
            }
        }
        foreach (var entry in settled.Order.Where(e => _graph[e].Action == "transact" && !settled.VerdictOf(e)!.IsLive && !answered.Contains(e.ToString())))
            into.Put("open", new(null, entry.ToString()));
        foreach (var (id, operations) in members) OracleTypes.Put(new(_graph, operations, IsInSpace: true), $"{id}/", into);
        if (space.Capabilities is not { } capabilities) return;
        var own = settled.Order.Select(e => _graph[e]).Where(OracleAuthority.IsOperation).Select(e => (Literal.Map)e.Payload["payload"]!);
        PutCapabilities(capabilities, own.Prepend((Literal.Map)_create["capabilities"]!), tips, "capabilities/", into);

        void Apply(OracleEntry by, OracleEntry transaction)
        {
            foreach (var (i, operation) in OracleTypes.Items(transaction.Payload["ops"]).Cast<Literal.Map>().Index())
                members[operation.Text("member")!].Add(new(OracleWalk.OperationId(by.Hash, i), by.Hash, by.Author, (Literal.Map)operation["payload"]!, SeesAll: true));
        }
    }

    private static PublicKey KeyOf(Literal.Map enrolled) =>
        PublicKey.TryDecodeBase64(enrolled.Text("publicKey"), out var key, out var why) ? key : throw new FormatException(why.ToString());

    private static IEnumerable<Literal> Texts(IEnumerable<ContentHash> hashes) => hashes.Select(h => (Literal)h.ToString());
}
