using System.Text.Json.Serialization;

namespace Hhs.Hosting;

/// <summary>The state and the result of the server's latest recovery from a restore. Source: docs/server/restore.md.</summary>
/// <param name="Status">Whether the recovery is running, or why it has ended.</param>
/// <param name="SyncedDeviceCount">The number of recently active devices that have sent all their saved writes.</param>
/// <param name="MissingDevices">The recently active devices that have not done so yet.</param>
/// <param name="Findings">The data that came back, and the problems to review, oldest first. They stay until you dismiss them.</param>
public sealed record RecoveryReport(
    RecoveryStatus Status, int SyncedDeviceCount, IReadOnlyList<MissingDevice> MissingDevices, IReadOnlyList<RecoveryFinding> Findings)
{
    /// <summary>How the server noticed the restore, or null if it has noticed none.</summary>
    public string? Cause { get; init; }

    /// <summary>The time when the server noticed the restore.</summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>The time when the recovery ended.</summary>
    public DateTimeOffset? Ended { get; init; }
}

/// <summary>Whether a recovery is running, or why it has ended.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RecoveryStatus>))]
public enum RecoveryStatus
{
    /// <summary>The server has noticed no restore of this store.</summary>
    None = 0,

    /// <summary>The server is waiting for its devices.</summary>
    Running = 1,

    /// <summary>All recently active devices have synced. The files of their writes have arrived, or a finding names them.</summary>
    Completed = 2,

    /// <summary>The recovery has reached <see cref="HhsLoginOptions.RecoveryTimeout"/>.</summary>
    TimedOut = 3,

    /// <summary>The app has called <see cref="HhsStorage.EndRecoveryAsync"/>.</summary>
    EndedByCall = 4,
}

/// <summary>A device that may have newer data than the restored server.</summary>
/// <param name="Id">The device's <see cref="DeviceStatus.Id"/>, or only its first characters if the store does not know the device.</param>
/// <param name="UserId">The id of the device's user, or null if the store does not know the device.</param>
/// <param name="LastConnected">The device's last connection that the store has recorded, or null.</param>
public sealed record MissingDevice(string Id, string? UserId, DateTimeOffset? LastConnected);
