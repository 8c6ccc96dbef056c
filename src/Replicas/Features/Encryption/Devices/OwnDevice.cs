using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>One of your devices, as this one has heard of it.</summary>
/// <param name="Key">The key id by which private objects know it.</param>
/// <param name="Name">Your name for it, at first that of its machine; null before the device has told it.</param>
/// <param name="IsThis">Whether it is this device.</param>
/// <param name="IsRemoved">Whether you have removed it.</param>
public sealed record OwnDevice(KeyId Key, string? Name, bool IsThis, bool IsRemoved);
