namespace Hhs.Groups;

/// <summary>Notices that the clocks of the sealer and of this device differ. Source: docs/protocol/groups.md#time.</summary>
internal sealed class ClockWatch
{
    private readonly GroupEnvironment _environment;
    private long _sealedAt;    // The time of the newest seal that was read.
    private long _writtenAt;   // This device's time at the newest of its writes that was read.

    public ClockWatch(OwnKeys own, GroupReader reader, GroupEnvironment environment)
    {
        _environment = environment;
        reader.Replaced += (_, _) => (_sealedAt, _writtenAt) = (0, 0);
        reader.Judged += (write, _, _, _) =>
        {
            if (write.SealedAt is not { } time) return;
            _sealedAt = time;
            if (own.Find(write.Device) is not null) _writtenAt = write.Number / 1_000;
        };
    }

    /// <summary>True if the newest seal is far ahead of this device's clock, or far older than its newest sealed write.</summary>
    /// <remarks>A device's numbers stay high after its clock was ahead. A number that lies in the future therefore tells nothing.</remarks>
    public bool IsOff
    {
        get
        {
            long now = _environment.Seconds();
            return _sealedAt - now > SecondsMax || (_writtenAt <= now && _writtenAt - _sealedAt > SecondsMax);
        }
    }

    /// <summary>Adds the times to a snapshot, because a start from that reads no earlier seal.</summary>
    public void Save(FieldWriter writer) => writer.Long(_sealedAt).Long(_writtenAt);

    public void Restore(FieldReader reader) => (_sealedAt, _writtenAt) = (reader.Long(), reader.Long());

    private const int SecondsMax = 5 * 60;
}
