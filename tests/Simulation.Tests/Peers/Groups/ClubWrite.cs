using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>A transaction that a step has given to a device.</summary>
/// <param name="Receipt">The key of the item that it adds.</param>
/// <param name="Device">The device.</param>
/// <param name="HiddenFrom">The devices that were removed, as far as that device knew.</param>
/// <param name="Response">The device's response.</param>
internal sealed record ClubWrite(string Receipt, ClubPeer Device, List<ClubPeer> HiddenFrom, Task<object> Response)
{
    /// <summary>The write's id, or null if the device has not acknowledged it.</summary>
    public ContentHash? Id => Response.IsCompleted ? (Response.Result as ObjectProtocol.Applied)?.Entry : null;

    /// <summary>True if its device was restored from a backup that is older.</summary>
    public bool IsAfterBackup { get; set; }

    public override string ToString() => $"{Receipt} of {Device.Name}";
}
