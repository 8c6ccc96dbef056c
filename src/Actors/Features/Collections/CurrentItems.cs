namespace Hhs.Actors.Collections;

/// <summary>The first message of an actor's subscription: all items of the collection. Replace the actor's copy of the items with them.</summary>
/// <remarks>It comes again if the subscription has to start over, for example because the collection's history was erased meanwhile.</remarks>
/// <typeparam name="TChange">The type of the later messages, such as <see cref="ItemChange{T}"/> for a map.</typeparam>
/// <param name="Items">Each item, as the change that adds it.</param>
public sealed record CurrentItems<TChange>(IReadOnlyList<TChange> Items);
