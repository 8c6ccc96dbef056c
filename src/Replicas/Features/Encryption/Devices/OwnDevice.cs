namespace Hhs.Actors.Node;

/// <summary>One of your devices, as far as this device knows.</summary>
/// <param name="Key">The key id that identifies the device in private objects.</param>
/// <param name="Name">Your name for the device, initially its machine name. It is null until the device has reported a name.</param>
/// <param name="IsThis">Whether it is this device.</param>
/// <param name="IsRemoved">Whether you have revoked the device.</param>
public sealed record OwnDevice(KeyId Key, string? Name, bool IsThis, bool IsRemoved)
{
    internal Replicas.DeviceUse? LastUse { get; init; }
}
