using Akka.Actor;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.Doors;
using Hhs.Replicas;
using Microsoft.AspNetCore.Http;

namespace Hhs.Actors.Tests.BlindRelay;

/// <summary>Requests at a relay's doors that end at the worst moment. The door has one place of each kind, and no wait ends by itself.</summary>
public sealed class BrokenCallTests : IAsyncDisposable
{
    private static readonly DoorSettings OnePlace = new() { WaitingMax = 1, PassedPerNodeMax = 1, AnswerWithin = TimeSpan.FromHours(1) };
    private readonly ActorSystem _system = ActorSystem.Create("doors", LogProbe.Config.WithFallback(HhsSettings.Reference));
    private readonly SecretKey _key = SecretKey.Generate(SystemRandom.Instance);
    private readonly byte[] _secret = new byte[RelayedAddress.SecretBytes];
    private readonly Inbox _node;
    private readonly IActorRef _doors;
    private readonly BlindRelayRequests _requests;

    public BrokenCallTests()
    {
        _node = Inbox.Create(_system);
        _doors = _system.ActorOf(BlindRelayActor.Props(new(HandshakeSettings.For(_key), SystemRandom.Instance, OnePlace, null, Hang.Wait)));
        _requests = new(_doors, OnePlace, new());
        _doors.Tell(new BlindRelayActor.RegisterStandby(_key.KeyId, "127.0.0.1:1", _secret), _node.Receiver);
    }

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact(Timeout = Hang.Test)]
    public async Task A_blind_relay_frees_the_slot_of_an_answer_whose_connection_has_broken()
    {
        Assert.IsType<BlindRelayMessage.Standing>(await _node.ReceiveAsync(Hang.Wait));
        for (int i = 0; i < 20; i++)
        {
            var calling = Call(TestContext.Current.CancellationToken);
            string ticket = await TicketAsync(calling);
            await EndOf(Request(RelayedAddress.AnswerPath, ticket, new(canceled: true)));
            await calling.WaitAsync(Hang.Wait);   // the caller is told
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_blind_relay_frees_the_slot_of_a_caller_whose_connection_has_broken()
    {
        Assert.IsType<BlindRelayMessage.Standing>(await _node.ReceiveAsync(Hang.Wait));
        for (int i = 0; i < 3; i++)
        {
            using var gone = new CancellationTokenSource();
            var calling = Call(gone.Token);
            await TicketAsync(calling);
            await gone.CancelAsync();
            await EndOf(calling);
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_dialled_to_a_relay_is_closed_when_the_dialling_actor_stops_unless_that_actor_has_taken_ownership(bool isTaken)
    {
        var transport = new MemoryTransport(new());
        var relay = Inbox.Create(_system);
        await using var listener = await transport.ListenAsync(new("mem://relay"), accepted => accepted.Start(relay.Receiver));
        using var stopped = new CancellationTokenSource();
        var dialled = await DialledConnection.DialAsync(transport, listener.Address, stopped.Token);
        var taken = isTaken ? dialled.Take() : null;
        await stopped.CancelAsync();
        taken?.Start(ActorRefs.Nobody);
        taken?.Send(new byte[1]);
        Assert.IsType(isTaken ? typeof(FrameReceived) : typeof(ConnectionClosed), await relay.ReceiveAsync(Hang.Wait));
    }

    private async Task<string> TicketAsync(Task calling)
    {
        var told = _node.ReceiveAsync(Hang.Wait);
        Assert.True(await Task.WhenAny(told, calling) == told, "the caller is turned away");
        return Assert.IsType<BlindRelayMessage.Call>(await told).Ticket;
    }

    private Task Call(CancellationToken gone) => Request(RelayedAddress.CallPath, RelayedAddress.NameOf(_key.KeyId, _secret), gone);

    private Task Request(string path, string name, CancellationToken gone) =>
        _requests.TryHandle(new(new DefaultHttpContext { Request = { Path = $"/{path}/{name}" }, RequestAborted = gone }, () => { }))!;

    private static async Task EndOf(Task request) => await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
