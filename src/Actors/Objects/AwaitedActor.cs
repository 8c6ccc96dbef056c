using Akka.Actor;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>Has objects opened that no peer could show yet, again and again until they are here, for as long as the node runs.</summary>
/// <remarks>
/// The registry gives each try up after <c>hhs.objects.fetch-timeout</c>, and keeps nothing of it.
/// In a cluster each try goes to the node that the object belongs to by then.
/// </remarks>
internal sealed class AwaitedActor : HandlerActor, IWithTimers
{
    private readonly HashSet<ContentHash> _awaited = [];

    public static Props Props(IActorRef objects, ObjectSettings settings) => Akka.Actor.Props.Create(() => new AwaitedActor(objects, settings));

    public AwaitedActor(IActorRef objects, ObjectSettings settings)
    {
        ActorNote.Begin(Context, "looks for objects that are followed and not here yet");
        Receive<Await>(wish =>
        {
            if (!_awaited.Contains(wish.Id) && _awaited.Count >= settings.AwaitedMax)
            {
                string problem = $"{_awaited.Count} followed objects are still waiting for a peer that has them";
                Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.OverLimit, $"{problem}: Unfollow one of them, or raise hhs.objects.awaited-max")));
                return;
            }
            if (_awaited.Add(wish.Id)) Try(wish.Id);
            Sender.Tell(new Status.Success(null));
        });
        Receive<Forget>(forget => _awaited.Remove(forget.Id));
        Receive<Again>(again => { if (_awaited.Contains(again.Id)) Try(again.Id); });
        Receive<Tried>(tried =>
        {
            if (tried.IsHere) _awaited.Remove(tried.Id);
            else if (_awaited.Contains(tried.Id)) Timers.StartSingleTimer(tried.Id, new Again(tried.Id), Pause);
        });

        // A registry that has started over answers nothing.
        void Try(ContentHash id) => objects.Ask(new ObjectsProtocol.Open(id), settings.FetchTimeout + AnswerWithin)
            .PipeTo(Self, success: answer => new Tried(id, answer is ObjectProtocol.Status), failure: _ => new Tried(id, false));
    }

    /// <summary>Have the object here as soon as a peer shows it.</summary>
    /// <remarks>Answered by <see cref="Status.Success"/> at once, or by <see cref="ObjectProtocol.Refused"/>.</remarks>
    internal sealed record Await(ContentHash Id);

    /// <summary>Nobody waits for the object any more.</summary>
    internal sealed record Forget(ContentHash Id);

    private sealed record Again(ContentHash Id);

    private sealed record Tried(ContentHash Id, bool IsHere);

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Between two tries.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);
}
