using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Something that this device has written or seen in a space, and that the space's group lacks.</summary>
/// <param name="Entry">The entry in the space. The group's diary remembers it, so that it is copied once.</param>
internal abstract record Leftover(ContentHash Entry)
{
    /// <summary>A write for the outbox.</summary>
    public sealed record Unsent(ContentHash Entry, Literal.Map Transaction) : Leftover(Entry);

    /// <summary>A write for the review.</summary>
    public sealed record RolledBack(ContentHash Entry, Literal.Map Transaction, SettledReason Reason) : Leftover(Entry);

    /// <summary>A manager's removals and demotions.</summary>
    public sealed record Removals(ContentHash Entry, AccessChange.Takes[] Takes) : Leftover(Entry);

    /// <summary>A person who may no longer read the space. The upgrade may have missed that.</summary>
    public sealed record Outsider(KeyId Person) : Leftover(Person.Hash);
}
