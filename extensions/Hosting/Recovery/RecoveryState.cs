using System.Globalization;
using System.Text;

namespace Hhs.Hosting;

/// <summary>The stored state of the latest recovery.</summary>
/// <param name="Started">The time when the server noticed the restore.</param>
/// <param name="CoveredUntil">Proofs that were issued up to this time belong to that restore, and start no further recovery.</param>
/// <param name="Cause">How the server noticed the restore.</param>
internal sealed record RecoveryState(DateTimeOffset Started, DateTimeOffset CoveredUntil, string Cause)
{
    /// <summary>The state of a store that has had no recovery. It is never stored.</summary>
    public static readonly RecoveryState None = new(default, default, "") { Status = RecoveryStatus.None };

    /// <summary>The time when the first checked write had to wait, or null.</summary>
    public DateTimeOffset? FirstWait { get; init; }

    /// <summary>The time when the checks resumed before the recovery's end, or null.</summary>
    public DateTimeOffset? ChecksResumed { get; init; }

    public DateTimeOffset? Ended { get; init; }

    public RecoveryStatus Status { get; init; } = RecoveryStatus.Running;

    public RecoveryPhase Phase => Status switch
    {
        RecoveryStatus.None => RecoveryPhase.None,
        RecoveryStatus.Running => ChecksResumed is null ? RecoveryPhase.HoldingWrites : RecoveryPhase.CheckingWrites,
        _ => RecoveryPhase.Ended,
    };

    public bool IsRunning => Status == RecoveryStatus.Running;

    /// <summary>True if the operator has started the recovery. Earlier releases have stored that only in the cause.</summary>
    public bool IsDeclared => Cause == BackupCause || Cause.StartsWith(SettingCause, StringComparison.Ordinal);

    /// <summary>Returns true if this is another recovery than that of an earlier state.</summary>
    public bool HasStartedSince(RecoveryState earlier) => CoveredUntil != earlier.CoveredUntil;

    public static RecoveryState Parse(ReadOnlySpan<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes).Split(' ', 5);
        return new(ParseTime(parts[0]), ParseTime(parts[1]), parts[4])
        {
            Ended = parts[2].Length == 0 ? null : ParseTime(parts[2]),
            Status = (RecoveryStatus)int.Parse(parts[3], CultureInfo.InvariantCulture),
        };
    }

    public static DateTimeOffset ParseTime(string ticks) => new(long.Parse(ticks, CultureInfo.InvariantCulture), TimeSpan.Zero);

    public byte[] ToBytes() => Encoding.UTF8.GetBytes($"{Started.UtcTicks} {CoveredUntil.UtcTicks} {Ended?.UtcTicks} {(int)Status} {Cause}");

    /// <summary>Returns the setting about the waiting writes. It is separate, so that storing it cannot undo an end on another instance.</summary>
    public byte[]? WriteWaitToBytes() =>
        FirstWait is { } first ? Encoding.UTF8.GetBytes($"{CoveredUntil.UtcTicks} {first.UtcTicks} {ChecksResumed?.UtcTicks}") : null;

    /// <summary>Adds that setting, unless it belongs to another recovery.</summary>
    public RecoveryState WithWriteWait(ReadOnlySpan<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes).Split(' ');
        if (ParseTime(parts[0]) != CoveredUntil) return this;
        return this with { FirstWait = ParseTime(parts[1]), ChecksResumed = parts[2].Length == 0 ? null : ParseTime(parts[2]) };
    }

    public const string BackupCause = "the store is marked as a backup", SettingCause = "the setting hhs.restored is";
}
