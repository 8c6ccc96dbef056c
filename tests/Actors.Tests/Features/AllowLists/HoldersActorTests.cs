using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Tests.Audiences;

public sealed class HoldersActorTests : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("audiences", LogProbe.Config.WithFallback(HhsSettings.Reference));

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact(Timeout = Hang.Test)]
    public async Task The_permission_holders_are_queried_again_after_the_subscription_to_the_permissions_object_is_lost()
    {
        var (objects, team) = (Inbox.Create(_system), ContentHash.Of("team"u8));
        var holders = _system.ActorOf(HoldersActor.Props(ContentHash.Of("list"u8), new(team, "read"), _system.DeadLetters, objects.Receiver));
        for (int i = 0; i < 2; i++)
        {
            Assert.IsType<ObjectsProtocol.Follow>(await objects.ReceiveAsync(Hang.Wait));
            holders.Tell(new ObjectProtocol.Grew(team, 1, []));
            Assert.IsType<ObjectsProtocol.ToObject>(await objects.ReceiveAsync(Hang.Wait));
            holders.Tell(ObjectProtocol.FollowLost.Instance);
        }
    }
}
