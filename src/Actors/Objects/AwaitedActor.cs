using Akka.Actor;
using Hhs.Actors.Objects;

namespace Hhs.Actors;

/// <summary>
/// Keeps trying to fetch the objects that the app has requested with <c>FollowAsync</c> and that no peer has supplied yet.
/// It tries until they arrive or the node stops.
/// </summary>
/// <remarks>
/// A single attempt is not enough, because <c>ObjectsActor</c> gives up after <c>hhs.objects.fetch-timeout</c>, and then forgets the
/// object. In a cluster, each attempt goes to the node that owns the object at that time.
/// </remarks>
internal sealed class AwaitedActor : HandlerActor, IWithTimers
{
    private readonly HashSet<ContentHash> _awaited = [];

    public static Props Props(IActorRef objects, ObjectSettings settings) => Akka.Actor.Props.Create(() => new AwaitedActor(objects, settings));

    public AwaitedActor(IActorRef objects, ObjectSettings settings)
    {
        ActorNote.Begin(Context, "looks for objects that are followed and not here yet");
        Receive<Await>(request =>
        {
            if (!_awaited.Contains(request.Id) && _awaited.Count >= settings.AwaitedMax)
            {
                string problem = $"{_awaited.Count} followed objects are still waiting for a peer that has them";
                Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.OverLimit, $"{problem}: Unfollow one of them, or raise hhs.objects.awaited-max")));
                return;
            }
            if (_awaited.Add(request.Id)) TryOpen(request.Id);
            Sender.Tell(new Status.Success(null));
        });
        Receive<Forget>(forget => _awaited.Remove(forget.Id));
        Receive<RetryOpen>(retry => { if (_awaited.Contains(retry.Id)) TryOpen(retry.Id); });
        Receive<OpenResult>(result =>
        {
            if (result.IsHere) _awaited.Remove(result.Id);
            else if (_awaited.Contains(result.Id)) Timers.StartSingleTimer(result.Id, new RetryOpen(result.Id), RetryDelay);
        });

        // The request needs a timeout, because the objects actor forgets it on a restart and then never replies.
        void TryOpen(ContentHash id) => objects.Ask(new ObjectsProtocol.Open(id), settings.FetchTimeout + ReplyTimeout)
            .PipeTo(Self, success: answer => new OpenResult(id, answer is ObjectProtocol.Status), failure: _ => new OpenResult(id, false));
    }

    /// <summary>Requests that the object be fetched as soon as a peer has it.</summary>
    /// <remarks>The immediate reply is <see cref="Status.Success"/> or <see cref="ObjectProtocol.Refused"/>.</remarks>
    internal sealed record Await(ContentHash Id);

    /// <summary>Stops the attempts to fetch the object.</summary>
    internal sealed record Forget(ContentHash Id);

    private sealed record RetryOpen(ContentHash Id);

    private sealed record OpenResult(ContentHash Id, bool IsHere);

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The delay between two attempts.</summary>
    internal static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(30);
}
