namespace Hhs.Actors.Node;

/// <summary>The device that makes the transactions of a space with rules final, as far as this device knows.</summary>
/// <param name="Device">The key id of the sealer.</param>
/// <param name="Person">The key id of the person that the sealer belongs to.</param>
/// <param name="IsThisDevice">True if this device is the sealer.</param>
/// <param name="MayWrite">False if the sealer was removed, or may only read. Nothing becomes final then, until an owner appoints another device.</param>
/// <param name="Unsealed">The number of changes that are not final yet.</param>
public sealed record SealerStatus(KeyId Device, KeyId Person, bool IsThisDevice, bool MayWrite, int Unsealed);
