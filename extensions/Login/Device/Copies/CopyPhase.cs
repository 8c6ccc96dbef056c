using System.Diagnostics;

namespace Hhs.Login;

/// <summary>The phases in the life of a device's copy of a collection.</summary>
internal enum CopyPhase
{
    /// <summary>The server has not named an object yet. The store has nothing of the collection.</summary>
    Requested,

    /// <summary>The copy is downloading, or is in use.</summary>
    Active,

    /// <summary>The copy is in use, while the object of a newer generation is fetched.</summary>
    Moving,

    /// <summary>The contents were erased, because the collection was deleted or the user has lost all access. The rejected writes remain.</summary>
    Erased,

    /// <summary>The contents were erased, and the object that now has the name is being fetched.</summary>
    Refilling,

    /// <summary>The collection has left the store, and must not be saved again. Opening its name starts a new life.</summary>
    Removed,
}

/// <summary>The events that change a <see cref="CopyPhase"/>.</summary>
internal enum CopyEvent
{
    /// <summary>The object in the server's answer becomes the copy, without a replay.</summary>
    Adopt,

    BeginMove,
    CancelMove,
    FinishMove,
    Erase,
    Remove,
}

/// <summary>The transitions between the phases of a copy.</summary>
internal static class CopyPhases
{
    /// <summary>Returns the phase after an event.</summary>
    /// <remarks>A move must end before any other event, because its half-fetched object would otherwise stay in the store.</remarks>
    /// <exception cref="UnreachableException">The event cannot happen in this phase.</exception>
    public static CopyPhase After(this CopyPhase phase, CopyEvent change) => (phase, change) switch
    {
        (CopyPhase.Requested or CopyPhase.Active or CopyPhase.Erased, CopyEvent.Adopt) => CopyPhase.Active,
        (CopyPhase.Active or CopyPhase.Moving, CopyEvent.BeginMove) => CopyPhase.Moving,
        (CopyPhase.Erased or CopyPhase.Refilling, CopyEvent.BeginMove) => CopyPhase.Refilling,
        (CopyPhase.Moving, CopyEvent.CancelMove) => CopyPhase.Active,
        (CopyPhase.Refilling, CopyEvent.CancelMove) => CopyPhase.Erased,
        (CopyPhase.Moving or CopyPhase.Refilling, CopyEvent.FinishMove) => CopyPhase.Active,
        (CopyPhase.Active, CopyEvent.Erase) => CopyPhase.Erased,
        (CopyPhase.Active or CopyPhase.Erased, CopyEvent.Remove) => CopyPhase.Removed,
        _ => throw new UnreachableException($"{change} cannot happen to a copy in the phase {phase}"),
    };

    /// <summary>Returns the phase of a copy that the store knows.</summary>
    public static CopyPhase Of(StoredCollection stored) => (stored.IsGone, stored.IncomingId) switch
    {
        (false, null) => CopyPhase.Active,
        (false, not null) => CopyPhase.Moving,
        (true, null) => CopyPhase.Erased,
        (true, not null) => CopyPhase.Refilling,
    };
}
