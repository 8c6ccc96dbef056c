using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Passivation;
using Hhs.Model.Json;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Parts;

public sealed class PassivatedSourceTests
{
    [Fact]
    public async Task A_partial_copy_request_wakes_an_unloaded_idle_object_and_costs_no_penalty_points()
    {
        await using var host = await new SleepingHost(2, new()).StartedAsync();
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, host.Ids[0]);
        var follow = new JsonBuffer();
        new PartMessage.Follow().Write(follow);
        host.Sleepers.Tell(new MeshProtocol.TopicMessage(host.Ids[0].ToString(), session.Peer, follow.Written.ToArray(), () => { }), session.Probe.Ref);
        await host.WokenAsync(host.Ids[0]);
        Assert.DoesNotContain(session.Probe.TakeAll(), message => message is MeshProtocol.Charge);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_an_unloaded_idle_object_can_be_read_and_written()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-part").FullName;
        Model.Hashing.ContentHash id;
        await using (var before = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder }))
        {
            var written = await before.Objects.CreateAsync<LogHandle>();
            id = written.Id;
            for (int i = 0; i < 20; i++) await written.AppendAsync($"record {i}");
        }
        await using (var whole = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder, Listen = [new Uri("ws://127.0.0.1:0")] }))
        await using (var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] }))
        {
            var part = new LogHandle(await phone.Parts.TakeAsync(id, "last 5", [whole.KeyId]));
            Assert.Equal(20, await part.CountAsync());
            await part.AppendAsync("from the phone");
            await Eventually.Holds(async () => await new LogHandle(await whole.OpenAsync(id)).CountAsync() == 21, "the record has arrived");
        }
        Directory.Delete(folder, recursive: true);
    }
}
