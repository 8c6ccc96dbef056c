using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Tests.Types.Space;

/// <summary>Each merge of two long branches has an order of its own, which admission computes only if the verdict can depend on it.</summary>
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
}
