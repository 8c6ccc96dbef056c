using System.Reflection;
using Akka.Actor;
using Akka.Event;

namespace Hhs.Actors;

/// <summary>The reason why a node cannot work. A supervised node sends it to itself when it is time to throw it to the supervisor.</summary>
internal sealed record NodeFailure(Exception Cause) : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    /// <summary>Sends the failure to the node after a pause, in which the node answers requests with it.</summary>
    /// <remarks>
    /// Without this pause, Akka's default strategy would restart the node in a busy loop, and a strategy that stops it would lose the first request.
    /// The first pauses are short, so that a supervisor's limit, such as ten restarts in a minute, is still reached.
    /// </remarks>
    public void SendLater(IActorContext node, int restarts) =>
        GuestSystem.SchedulerOf(node.System).ScheduleTellOnce(PauseAfter(restarts), node.Self, this, node.Self);

    public static TimeSpan PauseAfter(int restarts) => restarts < QuickRestartsMax ? ShortPause : LongPause;

    /// <summary>Returns the exception that an actor's constructor or start threw, without Akka's wrappers.</summary>
    public static Exception Unwrap(Exception failure) =>
        failure is ActorInitializationException or TargetInvocationException or TypeLoadException && failure.InnerException is { } inner
            ? Unwrap(inner)
            : failure;

    private const int QuickRestartsMax = 10;
    private static readonly TimeSpan ShortPause = TimeSpan.FromSeconds(1), LongPause = TimeSpan.FromSeconds(30);
}
