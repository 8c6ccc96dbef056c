using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Tests.Types.Space;

/// <summary>A space with many branches costs work in proportion to its entries.</summary>
public sealed class SpaceMergeCostTests
{
    [Theory, InlineData("op"), InlineData("transact"), InlineData("seal")]
    public void Merges_without_conditions_are_admitted_in_proportion_to_their_number(string action) => Allocations.AssertProportional(40, count =>
    {
        var eve = SecretKey.FromSeed(new byte[32]);
        var replica = MemoryReplica.Of(SpacePayloads.Create(new() { Seed = "space", Creators = [eve.PublicKey] }));
        var counter = Write(SpacePayloads.Member("stock", CounterPayloads.Create("stock", 1)), replica.Replica.Id);
        List<ContentHash> left = [counter], right = [counter];
        for (int i = 0; i < count; i++)
        {
            left.Add(Write(SpacePayloads.Op($"{counter}", CounterPayloads.Add(1)), left[^1]));
            right.Add(Write(SpacePayloads.Op($"{counter}", CounterPayloads.Add(2)), right[^1]));
        }
        var merge = action switch
        {
            "op" => SpacePayloads.Op($"{counter}", CounterPayloads.Add(3)),
            "transact" => SpacePayloads.Transact([], [($"{counter}", CounterPayloads.Add(3))], isReviewed: false),
            _ => SpacePayloads.Seal,
        };
        return Allocations.Of(() =>
        {
            for (int i = 1; i <= count; i++) Write(merge, left[i], right[^i]);
        });

        ContentHash Write(Literal.Map payload, params ContentHash[] on) =>
            replica.Append(((ReplicatedSpace)replica.Replica.Object!).Sign(payload, replica.Version(on), eve), Position.Of(on));
    });

    [Fact]
    public void Writes_after_many_concurrent_grants_do_not_read_the_grants_again() => Allocations.AssertProportional(50, count =>
    {
        SecretKey ann = SecretKey.FromSeed(new byte[32]), mia = SecretKey.FromSeed(ContentHash.Of([]).ToBytes());
        var replica = MemoryReplica.Of(SpacePayloads.Create(new()
        {
            Seed = "space",
            Creators = [ann.PublicKey],
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["write"] = [] },
            Requires = new Dictionary<string, string> { ["op"] = "write" },
        }));
        var space = (ReplicatedSpace)replica.Replica.Object!;
        var counter = Write(ann, SpacePayloads.Member("stock", CounterPayloads.Create("stock", 1)), [space.Id]);
        var enrolled = Write(ann, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.AddIdentity(mia.PublicKey)), [counter]);
        var grant = SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Grant($"{mia.KeyId}", "write", [space.Id]));
        for (int i = 0; i < count; i++) Write(ann, grant.With("nonce", $"{i}"), [enrolled]);
        return Allocations.Of(() =>
        {
            for (int i = 0; i < count; i++) Write(mia, SpacePayloads.Op($"{counter}", CounterPayloads.Add(1)), replica.Log.Frontier);
            Assert.Empty(space.Settle(replica.Log.FrontierVersion).State.NotLive);
        });

        ContentHash Write(SecretKey by, Literal.Map payload, Position on) => replica.Append(space.Sign(payload, replica.Version(on.Hashes), by), on);
    });

    [Theory, InlineData(false), InlineData(true)]
    public void Writes_beside_many_void_revokes_do_not_read_the_revokes_again(bool writesMerge) => Allocations.AssertProportional(80, count =>
    {
        SecretKey ann = SpaceReplica.Key(0), eve = SpaceReplica.Key(1), mia = SpaceReplica.Key(2);
        var replica = MemoryReplica.Of(SpacePayloads.Create(new()
        {
            Seed = "space",
            Creators = [ann.PublicKey],
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["admin"] = [], ["write"] = ["admin"] },
            Requires = new Dictionary<string, string> { ["op"] = "write" },
        }));
        var space = (ReplicatedSpace)replica.Replica.Object!;
        var counter = Write(ann, SpacePayloads.Member("stock", CounterPayloads.Create("stock", 1)), [space.Id]);
        var appointed = Grant(eve, "admin");
        var granted = Grant(mia, "write");
        for (int i = 0; i < count; i++)
        {
            Write(eve, Revoke(mia, "write").With("nonce", $"{i}"), [appointed]);
            Write(mia, SpacePayloads.Op($"{counter}", CounterPayloads.Add(i + 1)), writesMerge ? [granted, appointed] : [granted]);
        }
        Write(ann, Revoke(eve, "admin"), [appointed]);
        Write(ann, Revoke(mia, "write"), replica.Log.Frontier);
        return Allocations.Of(() => Assert.Empty(space.Settle(replica.Log.FrontierVersion).State.NotLive));

        ContentHash Grant(SecretKey to, string capability)
        {
            var enrolled = Write(ann, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.AddIdentity(to.PublicKey)), [counter]);
            return Write(ann, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Grant($"{to.KeyId}", capability, [space.Id])), [enrolled]);
        }

        Literal.Map Revoke(SecretKey from, string capability) =>
            SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Revoke($"{from.KeyId}", capability, [space.Id]));

        ContentHash Write(SecretKey by, Literal.Map payload, Position on) => replica.Append(space.Sign(payload, replica.Version(on.Hashes), by), on);
    });
}
