using Hhs.Model;
using Hhs.Model.Tests;
using Hhs.Model.Tests.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>A member of a space with rules writes many branches, and merges them with entries that have no content.</summary>
public sealed class RuledMergeTests
{
    [Theory, InlineData("revocations"), InlineData("named heads"), InlineData("inherited heads")]
    public void Entries_on_many_revocations_are_settled_in_proportion_to_their_number(string kind) => Allocations.AssertProportional(60, count =>
    {
        var log = new ForgedLog(RuledTown.Create("town", """{ "maps": { "Posts": { "fields": { "text": "string" } } } }"""), RuledTown.Types);
        int merge = log.Merge(Repeat(count, () => log.Revoke(0)));
        if (kind == "revocations") Repeat(count, () => log.Revoke(merge));
        else Repeat(count, () => log.Write(SpacePayloads.Seal, [merge], on: kind == "named heads" ? [0] : null));
        return Allocations.Of(() =>
        {
            var contents = log.Read();
            Assert.Equal(1 + (count * (kind == "inherited heads" ? 1 : 2)), contents.Log.Count);
            if (kind == "revocations") ((ReplicatedSpace)contents.Object!).Settle(contents.At(log.Log.FrontierVersion));
        });
    });

    private static int[] Repeat(int count, Func<int> write) => [.. Enumerable.Range(0, count).Select(_ => write())];
}
