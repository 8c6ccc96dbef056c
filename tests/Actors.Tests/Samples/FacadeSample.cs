using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>A set that is written on one node and seen on another.</summary>
public sealed class FacadeSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_set_syncs_between_two_nodes_with_a_new_and_with_an_existing_data_folder()
    {
        if (Directory.Exists("ann")) Directory.Delete("ann", recursive: true);
        await ShareAsync();
        await ShareAsync();
        Directory.Delete("ann", recursive: true);
    }

    private static async Task ShareAsync()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { DataDirectory = "ann", Listen = [new Uri("ws://127.0.0.1:0")] });
        var list = await ann.SetAsync("shopping");
        await list.AddAsync("bread");                                // returns when it is on disk

        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [ann.Address()] });
        var copy = await bob.FollowAsync<SetHandle>(list.Id);        // Bob needs only the id
        await foreach (var change in copy.ChangesAsync())
        {
            Console.WriteLine($"bob sees {change.Added[0]}");
            break;
        }
        Assert.True(await copy.ContainsAsync("bread"));
    }
}
