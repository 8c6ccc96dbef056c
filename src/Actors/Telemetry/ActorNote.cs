using System.Diagnostics;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Diagnostic description of an actor: its purpose, current phase, age and restart count.</summary>
/// <remarks>
/// The description is stored outside the actor, so that diagnostic tools can read it without sending a message.
/// A busy actor would answer such a message late, and the message would add to its load.
/// </remarks>
internal sealed class ActorNote
{
    private static readonly ConditionalWeakTable<IActorRef, ActorNote> Notes = [];
    private readonly long _started = Stopwatch.GetTimestamp();

    private ActorNote(string purpose) => Purpose = purpose;

    /// <summary>A one-line description of the actor's job.</summary>
    public string Purpose { get; }

    /// <summary>The name of the actor's current behaviour, or null if it has only one.</summary>
    public string? Phase { get; set; }

    /// <summary>The thing that the actor works on, such as a peer's address. Null if the actor's name already shows that.</summary>
    public string? About { get; set; }

    /// <summary>The logs that the actor keeps, if it runs a group. Replace the whole list, because other threads read it.</summary>
    public IReadOnlyList<ActorLog> Logs { get; set; } = [];

    /// <summary>How often the actor was restarted after a failure.</summary>
    public int Restarts { get; private set; }

    /// <summary>The time since the actor was first started.</summary>
    public TimeSpan Age => Stopwatch.GetElapsedTime(_started);

    /// <summary>
    /// Creates the diagnostic description of an actor.
    /// If the description exists already, the actor has restarted, so its restart count is increased.
    /// Each actor calls this once while it is constructed.
    /// </summary>
    public static ActorNote Begin(IActorContext context, string purpose)
    {
        if (Notes.TryGetValue(context.Self, out var note))
        {
            note.Restarts++;
            return note;
        }
        note = new(purpose);
        Notes.Add(context.Self, note);
        return note;
    }

    /// <summary>Records the behaviour's name as the current phase, and returns the behaviour. Use it as <c>Become(note.Enter(Running))</c>.</summary>
    public Action Enter(Action behaviour, [CallerArgumentExpression(nameof(behaviour))] string phase = "")
    {
        Phase = phase;
        return behaviour;
    }

    /// <summary>Returns an actor's description, or null for an actor from outside this library.</summary>
    public static ActorNote? Find(IActorRef actor) => Notes.TryGetValue(actor, out var note) ? note : null;
}
