using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Node.Tests.Commands.PrivateTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>A store in which an earlier release has taken a name from a stranger in the home object.</summary>
public sealed class PlantedNameTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_first_command_warns_and_writes_to_a_private_copy()
    {
        using var laptop = new DataFolder();
        await PlantDiaryAsync(laptop);

        Assert.Contains("diary-unverified", (await Done(laptop, "insert", "diary", "0", "secret ")).Errors, StringComparison.Ordinal);

        Assert.Contains("secret monday", (await Done(laptop, "show", "diary")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", (await Done(laptop, "show", "diary-unverified")).Output, StringComparison.Ordinal);
    }

    private static async Task PlantDiaryAsync(DataFolder laptop)
    {
        await using var ann = await HhsNode.StartAsync(new() { DataDirectory = laptop.Path });
        await using var eve = await HhsNode.StartAsync(new());
        var store = StoreOf(ann);
        await store.HomeSync.StopAsync();
        await store.Home.WriteAsync([]);
        var home = await ann.OpenAsync(store.Home.Id!.Value);
        await home.AddMemberAsync(await eve.Devices.CardAsync(), MemberRight.Write);
        await CarryAsync(home, eve);

        var trap = await eve.Objects.CreateAsync<TextHandle>(isPrivate: true);
        await trap.InsertAsync(0, "monday");
        await trap.Object.AddMemberAsync(await ann.Devices.CardAsync(), MemberRight.Write);
        var evesHome = await eve.OpenAsync<RecordHandle>(home.Id);
        await evesHome.SetAsync($"{trap.Id} {eve.KeyId}", Literal.Map.Of(("name", "diary")));
        await CarryAsync(evesHome.Object, ann);
        await CarryAsync(trap.Object, ann);
        new LocalNames(store.Journal).Assign("diary", trap.Id);
    }

    private static StoredObjects StoreOf(HhsNode node) => new(node, identity: null!);

    private static async Task CarryAsync(ObjectHandle obj, HhsNode to) => await StoreOf(to).Host.ImportAsync(obj.Id, await obj.LogAsync().ToListAsync());
}
