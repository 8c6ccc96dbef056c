namespace Hhs.Actors.Objects;

/// <summary>Notice in a private object that it was replaced by another object.</summary>
/// <remarks>Ask the owner before you switch to the new object, because a thief with the old recovery phrase could also write such a notice.</remarks>
/// <param name="To">The new object.</param>
/// <param name="Device">The owner's device that wrote the notice.</param>
public sealed record ObjectMove(ContentHash To, KeyId Device);
