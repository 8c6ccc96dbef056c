using System.Globalization;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Contracts;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Tests.Types.Space.Laws;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>The entries of an object, each after its predecessors, and what it takes to open it.</summary>
internal sealed record StateHistory(string Name, IReadOnlyList<Entry> Entries, TypeRegistry Types, IForeignObjects Foreign)
{
    public static StateHistory Of(string name, MemoryReplica replica, IForeignObjects? foreign = null) => new(
        name, [.. Enumerable.Range(0, replica.Log.Count).Select(i => Entry.Make(replica.PayloadOf(replica.Log.HashOf(i)), replica.Log.HeaderOf(i).PrevEntryHashes))],
        TypeRegistry.BuiltIn.WithAssumedRules(replica.Replica.Rules), foreign ?? NoForeignObjects.Instance);

    /// <summary>A replica that got the entries in an order of its own, each after its predecessors.</summary>
    public MemoryReplica Open(Random? order = null)
    {
        var replica = new MemoryReplica(Entries[0].Hash, Types, Foreign);
        var left = Entries.ToList();
        while (left.Count > 0)
        {
            var entry = left[order?.Next(left.Count) ?? 0];
            if (!entry.Header.PrevEntryHashes.All(replica.Log.Contains) || (entry.Header.PrevEntryHashes.Count == 0 && left.Count < Entries.Count)) continue;
            var judgement = replica.Admit(entry);
            Assert.True(judgement is Judgement.Admitted, $"{Name}: {judgement}");
            left.Remove(entry);
        }
        return replica;
    }

    /// <summary>Its name, with the seed, and its entries as lines that a person can read.</summary>
    public string Story() => string.Join('\n', Entries.Select(e =>
        $"{e.Hash.Short} on {string.Join(' ', e.Header.PrevEntryHashes.Select(p => p.Short))}: {((Literal.Map)e.Payload).Without("signature").Without("publicKey").Without("nonce")}").Prepend(Name));
}

/// <summary>Random histories of every kind of object: branches, merges, nested objects, authority, spaces.</summary>
internal static class StateHistories
{
    /// <summary>The kinds, by name.</summary>
    public static readonly string[] Kinds =
        [.. RandomOperations.Types, .. RandomOperations.Types.Where(t => t != SetType.Id).Select(t => $"{t} guarded"), "hhs/set_v1 guarded", "hhs/cap_v1", "hhs-actors/cap_v1", "space", "space replayed", "space of all", "tests/unknown_v1"];

    public static StateHistory Make(string kind, int seed)
    {
        var random = new Random(seed);
        int length = random.Next(3, 32);
        string name = $"{kind}, seed {seed}";
        switch (kind)
        {
            case "hhs/cap_v1": return Capabilities(name, CapabilityType.Original, length, random);
            case "hhs-actors/cap_v1": return Capabilities(name, CapabilityType.Ours, length, random);
            case "hhs/set_v1 guarded": return GuardedOriginal(name, length, random);
            case "space": return new(name, [.. new SpaceHistories(seed, SpaceShape.Of(seed, length + 5)).Admitted], TypeRegistry.BuiltIn, NoForeignObjects.Instance);
            case "space replayed": return ReplayedHistories.Make(seed, length + 8) is var made ? new(name, made.Entries, made.Types, NoForeignObjects.Instance) : throw new InvalidOperationException();
            case "space of all": return new StateSpaces(random, length + 10).History(name);
        }
        if (kind == "tests/unknown_v1") return Unknown(name, kind, length, random);
        string typeId = kind.Split(' ')[0];
        var authority = kind != typeId ? new TestAuthority(OperationsOf(typeId)) : null;
        var create = RandomOperations.Create(typeId, random);
        var replica = MemoryReplica.Of(authority?.Guard(create) ?? create, foreign: authority);
        var obj = replica.Replica.Object!;
        Write(replica, length, random, at =>
        {
            var operation = RandomOperations.Next(obj, at, random);
            if (typeId != SetType.Id) operation = operation.With("nonce", Nonce(random));
            return authority is null || obj.Check(((GuardedObject)obj).Sign(operation, at, CapabilityScript.Creator), at) != Verdict.Valid ? operation : authority.Sign(obj, operation, at, random);
        });
        return StateHistory.Of(name, replica, authority);
    }

    /// <summary>Offers operations at versions of all kinds, until so many entries are there; what is refused is left.</summary>
    public static void Write(MemoryReplica replica, int length, Random random, Func<DagVersion, Literal.Map> next)
    {
        for (int tries = 0; replica.Log.Count < length && tries < length * 10; tries++)
        {
            var at = RandomVersion(replica.Log, random);
            replica.Admit(Entry.Make(next(at), replica.Log.PositionOf(at)));
        }
    }

    /// <summary>The frontier now and then, else some entries that do not reach one another, recent ones more often.</summary>
    public static DagVersion RandomVersion(DagLog log, Random random) => random.Next(3) == 0 ? log.FrontierVersion
        : log.MinimalCover(log.VersionOf([.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => Math.Max(random.Next(log.Count), random.Next(log.Count)))]));

    public static string Nonce(Random random) => random.Next().ToString(CultureInfo.InvariantCulture);

    public static string[] OperationsOf(string typeId) => typeId switch
    {
        "hhs-actors/counter_v1" or "hhs-actors/growset_v1" => ["add"],
        "hhs-actors/log_v1" => ["append"],
        "hhs-actors/record_v1" => ["set", "remove", "add", "keep", "update"],
        "hhs-actors/register_v1" => ["set", "clear"],
        "hhs-actors/sequence_v1" => ["insert", "delete", "move"],
        "hhs-actors/text_v1" => ["insert", "delete"],
        _ => ["add", "delete", "update"],
    };

    private static readonly SecretKey[] People = [.. Enumerable.Range(1, 4).Select(CapabilityScript.Person)];

    private static StateHistory Unknown(string name, string typeId, int length, Random random)
    {
        var replica = MemoryReplica.Of(Literal.Map.Of(("action", "create"), ("type", typeId)));
        Write(replica, length, random, _ => Literal.Map.Of(("anything", Nonce(random))));
        return StateHistory.Of(name, replica);
    }

    private static StateHistory Capabilities(string name, CapabilityType type, int length, Random random)
    {
        var caps = new CapabilityScript(type, name, People[..random.Next(1, 4)]);
        Write(caps.Replica, length + 4, random, at =>
        {
            string cap = ((string[])["admin", "write", "sell"])[random.Next(3)], who = People[random.Next(People.Length)].KeyId.ToString();
            var origins = caps.Object.View(at).SurvivingOrigins(cap);
            return caps.Object.Sign(random.Next(12) switch
            {
                0 => CapabilityPayloads.CreateCap(cap, "admin", "creator"),
                1 => CapabilityPayloads.DeleteCap(cap, type.IsOurs ? origins : null),
                2 => CapabilityPayloads.AddIdentity(People[random.Next(People.Length)].PublicKey),
                < 9 => CapabilityPayloads.Grant(who, cap, origins),
                _ => CapabilityPayloads.Revoke(who, cap, type.IsOurs ? origins : null),
            }, at, People[random.Next(3) == 0 ? 0 : random.Next(People.Length)]);
        });
        return StateHistory.Of(name, caps.Replica);
    }

    private static StateHistory GuardedOriginal(string name, int length, Random random)
    {
        var caps = Capabilities(name, CapabilityType.Original, 14, random).Open();
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions
        {
            Seed = name, AcceptRedundantDelete = true, SupportBarrierDelete = true, ContentType = random.Next(4) == 0 ? SetType.Id : null,
            Authority = new(caps.Replica.Id.ToString(), new Dictionary<string, string> { ["add"] = "write", ["delete"] = "admin" }, ["admin"], true),
        }), TypeRegistry.BuiltIn.WithAssumedRules(RuleSet.D3c0937), ForeignObjects.Of(caps));
        Write(replica, length, random, at => random.Next(6) == 0
            ? Sign(CapabilityPayloads.RefAdvance(caps.Replica.Id, caps.Log.PositionOf(RandomVersion(caps.Log, random))))
            : RandomOperations.Next(replica.Replica.Object!, at, random) is var operation && operation.Text("action") == "update" ? operation : Sign(operation));
        return StateHistory.Of(name, replica, ForeignObjects.Of(caps));

        Literal.Map Sign(Literal.Map operation) => SignedPayload.Sign(operation, People[random.Next(2) == 0 ? 0 : random.Next(People.Length)]);
    }
}
