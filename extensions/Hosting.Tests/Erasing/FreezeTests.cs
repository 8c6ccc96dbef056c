using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Log;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.GatedLog;

namespace Hhs.Hosting.Tests.Login;

/// <summary>An object is closed to writes before its collection is deleted or copied.</summary>
public sealed class FreezeTests
{
    [Fact]
    public void Freezing_an_object_for_erasure_keeps_approved_writes_but_not_the_write_that_the_server_is_still_checking()
    {
        using var log = new GatedLog();
        var chain = log.Chain(Ann, "approved", "being checked");
        log.Offer(Ann, chain);
        log.Approve();
        log.Machine.Submit(ObjectProtocol.Freeze.Instance, "eraser");
        log.Approve();
        log.Offer(Bob, log.Chain(Bob, "late"));
        Assert.Empty(log.Effects.OfType<ObjectEffect.Answer>());

        log.Store();
        var status = Assert.IsType<ObjectProtocol.Status>(Assert.Single(log.Effects.OfType<ObjectEffect.Answer>()).Message);
        Assert.Equal(Position.Of(chain[0].Hash), status.Frontier);
        Assert.Equal(["approved", "being checked"], log.Asked);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_frozen_for_erasure_refuses_writes_after_a_restart_and_cannot_be_created_again_once_deleted()
    {
        var folder = Directory.CreateTempSubdirectory("hhs-freeze-");
        var create = LogPayloads.Create("frozen");
        ObjectProtocol.Status status;
        await using (var first = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName }))
            status = await (await first.Objects.CreateAsync(create)).SendAsync<ObjectProtocol.Status>(ObjectProtocol.Freeze.Instance);
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = folder.FullName }))
        {
            var handle = await node.OpenAsync(status.Id);
            await AssertRefusedAsync(() => handle.ApplyAsync(new LogMessages.Append("late")));
            Assert.Equal(0, await handle.AskAsync<int>(new LogMessages.GetCount()));

            await node.Device.DropAsync(status.Id);
            await AssertRefusedAsync(() => handle.AskAsync<int>(new LogMessages.GetCount()));
            await AssertRefusedAsync(() => node.Objects.CreateAsync(create));
            await AssertRefusedAsync(() => node.OpenAsync(status.Id));
        }
        folder.Delete(recursive: true);
    }

    private static async Task AssertRefusedAsync(Func<Task> call) => Assert.Equal(FrozenObjects.Refusal, (await Assert.ThrowsAnyAsync<HhsException>(call)).Why);
}
