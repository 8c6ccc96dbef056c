using Hhs.Model.Identity;

namespace Hhs.Actors.Objects;

/// <summary>Note in a private object that it goes on as another one.</summary>
/// <remarks>Ask the owner before you follow it: somebody with the old recovery phrase could write such a note, too.</remarks>
/// <param name="To">The new object.</param>
/// <param name="Device">The owner's device that says so.</param>
public sealed record ObjectMove(ContentHash To, KeyId Device);
