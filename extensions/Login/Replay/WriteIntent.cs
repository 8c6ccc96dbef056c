using Hhs.Actors.Collections;

namespace Hhs.Login;

/// <summary>One change that a user has made, in a form that can be written again on another history. An entry has one intent for each item.</summary>
/// <param name="Key">The key by which the server refuses this part of the entry; empty if the entry has no parts.</param>
internal abstract record WriteIntent(string Key)
{
    /// <summary>True if the entry is a transaction in a map, whose intents are written or rejected together.</summary>
    public bool IsInTransaction { get; init; }

    /// <summary>Describes the change for the list of rejected writes. Returns null for bookkeeping that the user never sees.</summary>
    public virtual RejectedWrite? ToRejected(string reason) => null;
}
