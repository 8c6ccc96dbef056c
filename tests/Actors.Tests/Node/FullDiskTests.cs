using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Objects;
using Hhs.Model;

namespace Hhs.Actors.Tests.Node;

public sealed class FullDiskTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_node_whose_disk_was_full_gets_what_it_missed_without_a_restart()
    {
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [new("ws://127.0.0.1:0")] });
        var list = await alice.Objects.CreateAsync<SetHandle>();
        var disk = new FaultyJournal();
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Store = disk, Peers = [alice.Address()] });
        var copy = await bob.OpenAsync<SetHandle>(list.Id);
        (disk.FullForNow, disk.DiskFull) = (true, true);
        await list.AddAsync("missed");
        Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => copy.AddAsync("lost"))).Why.Code);
        Assert.False(await copy.ContainsAsync("missed"));
        disk.DiskFull = false;
        await Eventually.Holds(() => copy.ContainsAsync("missed"), "what a peer offered while the disk was full");
        await copy.AddAsync("later");
        await Eventually.Holds(() => list.ContainsAsync("later"), "what was written after that");
    }
}
