using System.Globalization;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Operations that an object would take.</summary>
internal static class Operations
{
    /// <summary>An entry that can be made at a version, or nearly; no two are the same.</summary>
    public static Entry Entry(Replica replica, DagVersion at, Random random, SecretKey author) => Entry(replica, Signed(replica.Object!, at, random, author), replica.Log.PositionOf(at));

    /// <summary>An entry with a payload, spelled as the object has it.</summary>
    public static Entry Entry(Replica replica, Literal payload, Position at) => Model.Dag.Entry.Make(payload, at, replica.Rules.Spelling);

    /// <summary>An entry that is there, by its number.</summary>
    public static Entry Stored(Replica replica, int entry) =>
        Model.Dag.Entry.TryMake(replica.Log.HeaderOf(entry), replica.Object!.Scope.PayloadOf(entry), out var whole, out var why) ? whole : throw new InvalidDataException(why.ToString());

    /// <summary>An operation that can be done at a version, signed where the object asks for it; of a capability object one that nobody but its creator may do.</summary>
    public static Literal.Map Signed(ReplicatedObject obj, DagVersion at, Random random, SecretKey author) => Sign(obj, Next(obj, at, random, author), at, author);

    /// <summary>The same, not signed yet.</summary>
    public static Literal.Map Next(ReplicatedObject obj, DagVersion at, Random random, SecretKey author)
    {
        string nonce = $"{random.Next()}";
        switch (obj)
        {
            case ReplicatedCapabilities caps: return OnCapabilities(caps, at, random, author);
            case ReplicatedSpace space: return OnSpace(space, at, random, author).With("nonce", nonce);
            case PrivateObject closed: return PrivateOperations.Next(closed, random, author);
        }
        if (obj is ReplicatedSet { IsSharedByAllReleases: true, Create.ContentType: null } shared) return OnLines(shared, at, random);
        var operation = RandomOperations.Next(obj, at, random);
        // Which deletes a set takes depends on the version of the original whose rules it follows.
        if (obj is ReplicatedSet set && operation.Text("action") == "delete") operation = set.CreateDelete(ContentHash.Parse(operation.Text("elementHash")!), operation.Has("barrier"));
        return obj is GuardedObject ? operation.With("nonce", nonce) : operation;
    }

    /// <summary>A payload signed as the object asks for it.</summary>
    public static Literal.Map Sign(ReplicatedObject obj, Literal.Map payload, DagVersion at, SecretKey author) => obj switch
    {
        ReplicatedCapabilities caps => caps.Sign(payload, at, author),
        PrivateObject closed => BoundSignature.Sign(payload, author, closed.Scope, closed.TypeId, closed.Scope.Log.PositionOf(at)),
        ReplicatedSpace space => SpacePayloads.Sign(payload, author, space.Scope, space.Scope.Log.PositionOf(at)),
        _ => CommandHelpers.Sign(obj, payload, at, author),
    };

    // Originals of different versions hash a text with a line break in different ways.
    private static Literal.Map OnLines(ReplicatedSet set, DagVersion at, Random random)
    {
        Literal line = $"line {random.Next(4)}{(random.Next(2) == 0 ? "\n" : "")}";
        return random.Next(5) < 2 && set.HashOf(line) is var hash && set.View(at).HasByHash(hash) ? set.CreateDelete(hash) : SetPayloads.Add(line);
    }

    private static Literal.Map OnCapabilities(ReplicatedCapabilities caps, DagVersion at, Random random, SecretKey author)
    {
        var view = caps.View(at);
        string[] people = [.. view.Identities(), author.KeyId.ToString()];
        string who = people[random.Next(people.Length)];
        var origins = view.SurvivingOrigins("write");
        return random.Next(6) switch
        {
            0 => CapabilityPayloads.AddIdentity(author.PublicKey),
            1 => CapabilityPayloads.CreateCap($"capability {random.Next(5)}", "write"),
            2 => CapabilityPayloads.Revoke(who, "write", caps.Type.IsOurs ? origins : null),
            3 => CapabilityPayloads.DeleteCap("write", caps.Type.IsOurs ? origins : null),
            _ => CapabilityPayloads.Grant(who, "write", origins),
        };
    }

    private static Literal.Map OnSpace(ReplicatedSpace space, DagVersion at, Random random, SecretKey author)
    {
        if (space.Capabilities is { } capabilities && random.Next(8) == 0) return SpacePayloads.Op(SpacePayloads.Capabilities, OnCapabilities(capabilities, at, random, author));
        var settled = space.Settle(at);
        var members = settled.Members;
        if (members.Count == 0 || (members.Count < 6 && random.Next(6) == 0))
            return SpacePayloads.Member($"member {random.Next(10)}", RandomOperations.Create(MemberTypes[random.Next(MemberTypes.Length)], random, isMember: true));
        if (space.Create.SealAuthority == author.KeyId.ToString() && random.Next(5) == 0) return SpacePayloads.Seal;
        if (random.Next(5) == 0 && settled.Review(0, 1) is [var open]) return SpacePayloads.Resolve(open.Entry, isRetried: random.Next(2) == 0);
        var some = members.OrderBy(_ => random.Next()).Take(random.Next(1, 3)).ToArray();
        if (random.Next(3) == 0) return SpacePayloads.Op(some[0].Id.ToString(), RandomOperations.Blind(some[0].Type.TypeId, random));
        // All that there is of something is sold, so that who sells beside others loses; where there is nothing, some is bought.
        var stock = some.Where(member => member.Type.TypeId == CounterType.Id).ToDictionary(member => member.Id, member => ((CounterState)settled.Member(member.Id)!).Total);
        var required = stock.Where(each => each.Value > 0).Select(each => (Literal)SpacePayloads.Condition(each.Key.ToString(), "atLeast", each.Value.ToString(CultureInfo.InvariantCulture)));
        var done = some.Select(member => (member.Id.ToString(), !stock.TryGetValue(member.Id, out var total) ? RandomOperations.Blind(member.Type.TypeId, random) : CounterPayloads.Add((long)(total > 0 ? -total : 3 - total))));
        return SpacePayloads.Transact(required, done, isReviewed: random.Next(2) == 0);
    }

    private static readonly string[] MemberTypes = [CounterType.Id, CounterType.Id, GrowSetType.Id, RecordType.Id, RegisterType.Id];
}
